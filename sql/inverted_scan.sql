-- Searches of an inverted index: order, bounds, strategies, and the statements around them.
-- The suite inverted_exact compares random searches with sequential scans.
CREATE SCHEMA inverted_scan;
SET search_path = inverted_scan, public;
\pset format unaligned
\pset tuples_only on

-- A property of the nodes that scan a table.
CREATE FUNCTION shown(property text, statement text) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
	plan jsonb;
BEGIN
	EXECUTE 'EXPLAIN (ANALYZE, BUFFERS, TIMING OFF, FORMAT JSON) ' || statement INTO plan;
	RETURN (SELECT string_agg(node ->> property, ' + ') FROM jsonb_path_query(plan, 'strict $.** ? (exists (@."Relation Name"))') node);
END $$;
CREATE FUNCTION rows_of(statement text, OUT result text[]) LANGUAGE plpgsql AS
	$$ BEGIN EXECUTE format('SELECT ARRAY(SELECT r::text FROM (%s) r)', statement) INTO result; END $$;
CREATE FUNCTION scanned(statement text) RETURNS text[] LANGUAGE sql SET enable_indexscan = off AS 'SELECT rows_of(statement)';
CREATE FUNCTION verdict(statement text) RETURNS text LANGUAGE sql AS $$
	SELECT format('%s rows, %s: %s', cardinality(result), CASE result WHEN scanned(statement) THEN 'equal' ELSE 'DIFFERENT' END,
		coalesce(shown('Strategy', statement), shown('Node Type', statement)))
	FROM rows_of(statement) $$;

-- Positive products, 0, negative products, NaN, NULL. Row 3 has common elements and the product 0.
CREATE TABLE few (id integer, v sparsevec);
CREATE INDEX few_ip ON few USING inverted (v);
CREATE INDEX few_cosine ON few USING inverted (v sparsevec_cosine_ops);
SET enable_seqscan = off;
SELECT id FROM few ORDER BY v <#> '{1:1}/5' LIMIT 1;
INSERT INTO few VALUES (8, NULL), (7, '{1:3e38,2:-3e38}/5'), (6, '{1:-1}/5'), (5, '{}/5'), (4, '{5:1}/5'),
	(3, '{1:1,2:-1}/5'), (2, '{2:1}/5'), (1, '{1:2,2:1}/5');
\set order 'SELECT id, v <#> ''{1:2,2:2}/5'' FROM few ORDER BY 2, 1 LIMIT 10'
:order;
SELECT inverted_merge('few_ip'), inverted_merge('few_cosine');
SELECT verdict(:'order');
SELECT id FROM few WHERE v && '{1:2,2:2}/5' ORDER BY v <#> '{1:2,2:2}/5', id LIMIT 10;
SELECT verdict($$SELECT id FROM few ORDER BY v <=> '{1:2,2:2}/5', id LIMIT 10$$);
-- All cosine distances from an empty query are NaN, so no row is measured.
SELECT shown('Distances Computed', $$SELECT id FROM few ORDER BY v <=> '{}/5' LIMIT 1$$);
-- DESC puts NULL and NaN first.
SELECT verdict($$SELECT id FROM few ORDER BY inner_product(v, '{1:2,2:2}/5') DESC, id LIMIT 3$$);
SELECT verdict($$SELECT id FROM few ORDER BY v <#> (SELECT NULL::sparsevec), id LIMIT 10$$);
SELECT id FROM few WHERE v && (SELECT NULL::sparsevec) ORDER BY v <#> '{1:1}/5' LIMIT 10;
SELECT id FROM few WHERE v <#> '{1:1}/5' < (SELECT NULL::float8);
-- The index does not serve a scan without an order, or a second distance.
SELECT count(*) FROM few;
SELECT id FROM few ORDER BY v <#> '{3:1}/5', v <#> '{5:1}/5' LIMIT 1;

-- Other dimensions are an error exactly if such a row passes the filter.
SELECT id FROM few ORDER BY v <#> '{3:1}/6' LIMIT 1;
SELECT id FROM few WHERE v && '{3:1}/6' ORDER BY v <#> '{3:1}/5' LIMIT 1;
INSERT INTO few VALUES (9, '{6:1}/6');
SELECT id FROM few ORDER BY v <#> '{5:1}/5' LIMIT 1;
SELECT id FROM few WHERE id < 9 ORDER BY v <#> '{5:1}/5' LIMIT 1;
SET vecext.enable_filtered_scan = off;
SELECT id FROM few ORDER BY v <#> '{5:1}/5' LIMIT 1;
SELECT verdict($$SELECT id FROM few WHERE id < 9 ORDER BY v <#> '{5:1}/5' LIMIT 1$$);
RESET vecext.enable_filtered_scan;

-- The longest vectors lie in TOAST and on several pending pages.
TRUNCATE few;
INSERT INTO few SELECT i, ARRAY(SELECT sin(i * j) FROM generate_series(1, 16000) j)::sparsevec FROM generate_series(1, 4) i;
\set order 'SELECT id, v <=> (SELECT v FROM few WHERE id = 2) FROM few ORDER BY 2 LIMIT 3'
SELECT verdict(:'order');
SELECT inverted_merge('few_cosine');
SELECT verdict(:'order');
RESET enable_seqscan;

-- From here on the planner chooses freely.
CREATE FUNCTION words(i integer) RETURNS sparsevec LANGUAGE sql IMMUTABLE AS
	$$ SELECT format('{%s:%s,%s:%s}/1000', 1 + i % 7, 1 + i * 7919 % 20011, 10 + i % 499, 1 + i % 13)::sparsevec $$;
CREATE TABLE docs (id integer PRIMARY KEY, tenant integer, price integer, v sparsevec(1000));
INSERT INTO docs SELECT i, i % 1000, i % 100, words(i) FROM generate_series(1, 20000) i;
CREATE INDEX ON docs (tenant);
CREATE INDEX docs_v ON docs USING inverted (v);
ANALYZE docs;
\set q '''{1:1,2:0.5,20:3}/1000'''
\set nearest ' ORDER BY v <#> ' :q ', id LIMIT 10'
EXPLAIN (COSTS OFF) SELECT id FROM docs WHERE v && :q ORDER BY v <#> :q LIMIT 10;
SELECT filter, verdict('SELECT id FROM docs WHERE ' || filter || :'nearest')
FROM unnest(ARRAY['true', 'price < 50', 'tenant < 300', 'tenant = 7', 'price + 0 > 100', 'tenant < 300 AND id % 7 > 5']) filter;
SELECT shown('Postings Read', 'SELECT id FROM docs' || :'nearest'),
	shown('Distances Computed', 'SELECT id FROM docs' || :'nearest')::integer < 100;
-- A strategy takes over after some rows were returned.
SELECT verdict($$SELECT id FROM docs WHERE id % 7 < 2 AND id + 0 < 50
	ORDER BY v <#> '{1:1,2:-1}/1000' LIMIT 12$$);

-- These conditions end the search after the 41 rows that have the term.
SELECT filter, shown('Rows Checked', format($$SELECT id FROM docs WHERE %s ORDER BY v <#> '{20:1}/1000' LIMIT 100$$, filter))
FROM unnest(ARRAY[$$v && '{20:5}/1000'$$, $$'{20:1}/1000' && v$$, $$v <#> '{20:1}/1000' < 0$$, $$inner_product(v, '{20:1}/1000') > 0$$]) filter;

-- Bounds are exact, so they serve any statement.
SELECT verdict($$SELECT count(*), sum(id) FROM docs WHERE v <#> '{20:1}/1000' <= -7$$);
SELECT verdict($$SELECT count(*) FROM docs WHERE (v <#> '{20:1}/1000') + 1e17 - 1e17 <= -12$$);
CREATE TABLE queries AS SELECT i, format('{%s:1}/1000', 200 * i)::sparsevec AS q FROM generate_series(1, 4) i;
ANALYZE queries;
SELECT verdict('SELECT i, id FROM queries LEFT JOIN docs ON v <#> q < -12 ORDER BY 1, 2');
SET enable_seqscan = off;
SELECT verdict('SELECT i FROM queries WHERE NOT EXISTS (SELECT FROM docs WHERE v <#> q < -12) ORDER BY 1');
RESET enable_seqscan;
BEGIN;
SELECT shown('Strategy', $$UPDATE docs SET v = '{20:99}/1000', price = price + 1000 WHERE v <#> '{20:1}/1000' < 0$$);
SELECT price / 1000, count(*) FROM docs GROUP BY 1 ORDER BY 1;
SELECT shown('Strategy', $$DELETE FROM docs WHERE v <#> '{20:1}/1000' < -50$$);
SELECT count(*) FROM docs;
ROLLBACK;

-- Rescans, joins, row locks and generic plans.
\set lateral 'SELECT i, d FROM queries, LATERAL (SELECT v <#> q AS d FROM docs WHERE tenant < 200 * i ORDER BY 1 LIMIT 5) n'
SET vecext.filter_strategy = steered;
SELECT verdict(:'lateral');
RESET vecext.filter_strategy;
SET vecext.enable_filtered_scan = off;
SELECT verdict(:'lateral');
RESET vecext.enable_filtered_scan;
SELECT verdict('SELECT id FROM docs JOIN queries ON price = i' || :'nearest');
SELECT verdict('SELECT id, ctid FROM docs' || :'nearest' || ' FOR UPDATE');
SET plan_cache_mode = force_generic_plan;
PREPARE page (sparsevec, integer, bigint) AS SELECT id FROM docs WHERE tenant < $2 AND v && $1
	ORDER BY v <#> (SELECT sparsevec_idf($1, 'docs_v')), id DESC LIMIT $3;
EXECUTE page(:q, 500, 2);
SELECT arguments, shown('Strategy', s), shown('Actual Rows', s)::numeric::integer
FROM unnest(ARRAY['500, 2', '2, 10', '1000, NULL']) arguments, format('EXECUTE page(%L, %s)', :q, arguments) s;
RESET plan_cache_mode;

-- Partitions, and a partial index on an expression.
CREATE TABLE parts (LIKE docs) PARTITION BY RANGE (id);
CREATE TABLE parts_1 PARTITION OF parts FOR VALUES FROM (0) TO (3000);
CREATE TABLE parts_2 (v sparsevec(1000), price integer, tenant integer, id integer NOT NULL);
ALTER TABLE parts ATTACH PARTITION parts_2 DEFAULT;
INSERT INTO parts SELECT * FROM docs WHERE id < 6000;
CREATE INDEX ON parts USING inverted (v);
CREATE INDEX ON parts USING inverted (l2_normalize(v)) WHERE price < 50;
ANALYZE parts;
SELECT verdict('SELECT id FROM parts WHERE price < 50' || :'nearest');
SELECT verdict($$SELECT id FROM parts WHERE price < 50 ORDER BY l2_normalize(v) <#> '{50:1}/1000', id LIMIT 3$$);

-- Under row-level security a leaky function sees no hidden row, and EXPLAIN counts none.
CREATE ROLE regress_inverted_reader;
GRANT USAGE ON SCHEMA inverted_scan TO regress_inverted_reader;
GRANT SELECT ON docs TO regress_inverted_reader;
ALTER TABLE docs ENABLE ROW LEVEL SECURITY;
CREATE POLICY cheap ON docs USING (price < 50);
CREATE FUNCTION leaks(price integer) RETURNS boolean LANGUAGE plpgsql STABLE COST 0.001 AS 'BEGIN ASSERT price < 50; RETURN true; END';
SET ROLE regress_inverted_reader;
SELECT verdict('SELECT id FROM docs WHERE leaks(price)' || :'nearest');
SELECT shown('Postings Read', 'SELECT id FROM docs' || :'nearest') IS NULL;
RESET ROLE;

-- A cursor keeps its rows while merges replace its segments and reuse their pages.
CREATE FUNCTION read_beside_merges() RETURNS text LANGUAGE plpgsql SET enable_sort = off AS $$
DECLARE
	statement text := $q$SELECT id, v <#> '{1:1,2:-1}/1000' AS d FROM docs ORDER BY 2$q$;
	expected text[] := scanned(statement || ', 1');
	ids integer[];
	distances float8[];
	found record;
	n integer := 0;
BEGIN
	FOR found IN EXECUTE statement LOOP
		n := n + 1;
		ids[n] := found.id;
		distances[n] := found.d;
		ASSERT n = 1 OR distances[n - 1] <= found.d;
		CONTINUE WHEN n NOT IN (1, 1000, 9000, 18000);
		FOR i IN 1 .. 4 LOOP
			UPDATE docs SET v = words(id + n) WHERE tenant = i;
			PERFORM inverted_merge('docs_v', true);
		END LOOP;
	END LOOP;
	RETURN (n, expected = ARRAY(SELECT r::text FROM unnest(ids, distances) r (id, d) ORDER BY d, id), shown('Node Type', statement));
END $$;
SELECT read_beside_merges();
SET vecext.enable_filtered_scan = off;
SELECT read_beside_merges();
RESET vecext.enable_filtered_scan;

-- A search marks dead rows, so the next one does not read them. No other session sees a temporary table.
CREATE TEMP TABLE gone AS SELECT id, v FROM docs WHERE id <= 5000;
CREATE INDEX ON gone USING inverted (v);
INSERT INTO gone SELECT id, v FROM docs WHERE id BETWEEN 5001 AND 5900;
DELETE FROM gone WHERE id > 10;
CREATE FUNCTION table_reads(term integer) RETURNS bigint LANGUAGE plpgsql SET enable_seqscan = off AS $$
BEGIN
	RETURN shown('Local Hit Blocks', format($q$SELECT id FROM gone ORDER BY v <#> '{%s:1}/1000' LIMIT 1$q$, term));
END $$;
SELECT table_reads(4) > 2 * table_reads(4) AS skips_dead_rows;
SET vecext.enable_filtered_scan = off;
SELECT table_reads(7) > 2 * table_reads(7) AS skips_dead_rows;

SET client_min_messages = warning;
DROP SCHEMA inverted_scan CASCADE;
DROP ROLE regress_inverted_reader;
