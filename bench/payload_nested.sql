-- payload_nested.sql: time of a nested condition on two fields, with each choice of indexes.
-- Run with psql in a database with the extension. There are :rows (default 100000), each with
-- :objects (default 8).
-- One object in 50 has the colour, and one in 50 the price. Planning is included.
-- Prints the records of bench/report/records.h.
\set QUIET on
\if :{?rows} \else \set rows 100000 \endif
\if :{?objects} \else \set objects 8 \endif
SET max_parallel_workers_per_gather = 0;
SET jit = off;
SET temp_buffers = '512MB';
DO $$ BEGIN PERFORM setseed(0); END $$;
CREATE TEMPORARY TABLE bench_products AS
SELECT jsonb_build_object('o', jsonb_agg(jsonb_build_object('colour', 'c' || floor(random() * 50), 'price', floor(random() * 500)::int))) AS payload
FROM generate_series(1, :rows) AS i, generate_series(1, :objects) GROUP BY i;
VACUUM ANALYZE bench_products;
CREATE TEMPORARY TABLE results (position serial, indexes text, index_kib bigint, ms numeric, found bigint);

CREATE PROCEDURE pg_temp.measure(what text) LANGUAGE plpgsql AS $$
DECLARE start timestamptz; best numeric := 'Infinity'; n bigint;
BEGIN
	FOR round IN 1..5 LOOP
		start := clock_timestamp();
		EXECUTE $q$SELECT count(*) FROM bench_products WHERE payload ~@ '{"must": {"nested": {"key": "o", "filter": {"must": [
			{"key": "colour", "match": {"value": "c7"}}, {"key": "price", "range": {"gte": 100, "lt": 110}}]}}}}'$q$ INTO n;
		best := least(best, extract(epoch FROM clock_timestamp() - start));
	END LOOP;
	IF EXISTS (SELECT FROM results AS r WHERE r.found <> n) THEN
		RAISE 'the indexes "%" change the number of matching rows', what;
	END IF;
	INSERT INTO results VALUES (DEFAULT, what, pg_indexes_size('bench_products') / 1024, round(best * 1000, 1), n);
END $$;

CALL pg_temp.measure('none');
CREATE INDEX bench_colour ON bench_products USING gin (payload payload_keyword_ops (path = 'o[].colour'));
CALL pg_temp.measure('one ordinary');
CREATE INDEX bench_price ON bench_products USING gin (payload payload_integer_ops (path = 'o[].price'));
CALL pg_temp.measure('two ordinary');
DROP INDEX bench_colour, bench_price;
CREATE INDEX ON bench_products USING gin (payload payload_keyword_ops (path = 'o[].colour', nested = 'o'));
CREATE INDEX ON bench_products USING gin (payload payload_integer_ops (path = 'o[].price', nested = 'o'));
CALL pg_temp.measure('two nested');
SELECT 'vecext' AS side, format('nested condition, %s objects a row, indexes: %s: %s', :objects, indexes, name) AS measure, value, unit
FROM results, LATERAL (VALUES (1, 'time', ms, 'ms'), (2, 'size', index_kib, 'KiB')) AS m (place, name, value, unit)
ORDER BY position, place;
