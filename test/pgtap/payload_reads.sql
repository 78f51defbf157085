-- payload_reads.sql: the functions that read payload indexes give what plain SQL gives, and their cost follows the answer.
SELECT no_plan();

CREATE FUNCTION lot(i int, salt int, sides int) RETURNS int IMMUTABLE RETURN abs(hashint8extended(i, salt) % sides);
CREATE FUNCTION usual(i int) RETURNS jsonb IMMUTABLE RETURN jsonb_build_object(
	'tag', ARRAY['half' || lot(i, 1, 2), 'rare' || lot(i, 2, 200)], 'price', lot(i, 3, 1000000) / 10.0, 'stars', lot(i, 4, 3),
	'at', to_char(timestamp '2024-01-01' + lot(i, 5, 3000) * interval '1 hour', 'YYYY-MM-DD"T"HH24:MI:SS'), 'plain', i % 7);
CREATE FUNCTION unusual(i int) RETURNS jsonb IMMUTABLE RETURN (ARRAY[
	'{}', NULL, '{"tag": 5, "stars": "x", "price": null, "at": []}', '{"stars": [1, 1.0, 2.5], "price": [0, -0.0, 1e305]}',
	'{"stars": 1.5, "at": ["2024-01-02T00:00:00.000000001Z", "0001-01-01", "9999-01-01"]}',
	'{"stars": [1e30, -1e30]}', '{"stars": [9223372036854775807, -9223372036854775808]}',
	jsonb_build_object('stars', 1700000000000000000 + lot(i, 6, 9000), 'tag', ARRAY['half0', repeat('long', 80) || i % 3]),
	jsonb_build_object('stars', -1700000000000000000 - lot(i, 6, 9000)),
	jsonb_build_object('o', ARRAY[jsonb_build_object('n', i % 11, 'f', 1e302 * i), jsonb_build_object('n', -i, 'f', i)])
]::jsonb[])[1 + lot(i, 7, 10)];

-- The indexes have posting trees, pending entries, dead rows and HOT chains.
CREATE TABLE item (id int PRIMARY KEY, payload jsonb, note int) WITH (fillfactor = 80);
CREATE VIEW source AS SELECT i, i * 7919 % 10007 AS id, CASE WHEN i % 9 = 0 THEN unusual(i) ELSE usual(i) END AS payload
FROM generate_series(1, 10000) i;
INSERT INTO item SELECT id, payload FROM source WHERE i <= 9000;
CREATE INDEX ON item USING gin (payload payload_keyword_ops (path = 'tag'));
CREATE INDEX ON item USING gin (payload payload_float_ops (path = 'price'));
CREATE INDEX ON item USING gin (payload payload_integer_ops (path = 'stars'));
CREATE INDEX ON item USING gin (payload payload_datetime_ops (path = 'at'));
CREATE INDEX ON item USING gin (payload payload_integer_ops (path = 'o[].n', nested = 'o'));
CREATE INDEX ON item USING gin (payload payload_float_ops (path = 'o[].f', nested = 'o'));
CREATE INDEX ON item (id) WHERE payload ~@ '{"must": {"is_null": {"key": "price"}}}';
CREATE INDEX ON item (id) WHERE payload ~@ payload_test_query('at', 'is_empty', 'true', NULL);
CREATE INDEX ON item (id) WHERE payload ~@ '{"must": {"is_empty": {"key": "tag"}}}' AND id > 5000; -- serves no filter
INSERT INTO item SELECT id, payload FROM source WHERE i > 9000;
UPDATE item SET note = 1 WHERE id % 10 = 0;
UPDATE item SET payload = usual(-id) WHERE id % 50 = 1;
DELETE FROM item WHERE id % 20 = 2;

CREATE TABLE filters (name, filter) AS VALUES
	('all', '{}'::jsonb),
	('half', '{"must": {"key": "tag", "match": {"value": "half0"}}}'),
	('rare', '{"must": {"key": "tag", "match": {"value": "rare7"}}}'),
	('none', '{"must": {"key": "tag", "match": {"value": "other"}}}'),
	('not', '{"must_not": {"key": "tag", "match": {"value": "half0"}}}'),
	('wide range', '{"must": [{"key": "price", "range": {"gt": 5}}, {"key": "stars", "match": {"value": 1}}]}'),
	('empty', '{"must": {"is_empty": {"key": "tag"}}}'),
	('null', '{"must": {"is_null": {"key": "price"}}}'),
	('empty, not null', '{"must": {"is_empty": {"key": "at"}}, "must_not": {"is_null": {"key": "price"}}}'),
	('unindexed', '{"should": [{"key": "plain", "match": {"value": 3}}, {"key": "tag", "match": {"value": "rare7"}}]}');
CREATE TABLE passing AS SELECT name, item.ctid AS tid, id, payload FROM filters JOIN item ON payload_match(payload, filter);
CREATE INDEX ON passing (name);

SELECT is(payload_count('item', filter), n, 'count: ' || name) || E'\n' ||
	ok(abs(payload_count('item', filter, false) - n) <= CASE WHEN n <= 256 THEN 0 ELSE 0.2 * n END, 'estimate: ' || name)
FROM filters f, LATERAL (SELECT count(*) AS n FROM passing p WHERE p.name = f.name) c;

SELECT is(payload_count_values('item', filter, 5000, path, type, total),
	(SELECT payload_facet(payload, path, type, 5000) FROM passing p WHERE p.name = f.name), format('facet of %s with total %s: %s', path, total, name))
FROM filters f, unnest(ARRAY[-1, (SELECT count(payload) FROM item)]) total,
	(VALUES ('tag', 'keyword'), ('stars', 'integer'), ('o[].n', 'integer'), ('plain', 'integer')) AS v (path, type);

SELECT is(payload_count('item', query), (SELECT count(*) FROM item WHERE payload ~@ query), format('count: %s is_null %s', clause, wanted))
FROM unnest('{must, must_not}'::text[]) clause, unnest('{true, false}'::text[]) wanted,
	CAST(format('[{"%s": {"key": "price", "is_null": %s}}, {"price": "float"}]', clause, wanted) AS jsonb) query;

SELECT is(payload_count_missing('item', path, type), (SELECT count(*) FROM item WHERE NOT payload_has_value(payload, path, type)),
	'missing: ' || path)
FROM (VALUES ('tag', 'keyword'), ('stars', 'integer'), ('o[].n', 'integer'), ('at', 'datetime'), ('plain', 'float')) AS v (path, type);

SELECT is_empty($$
	SELECT name, n, start FROM filters f, unnest('{0, 1, 30, 20000}'::int[]) n, unnest('{NULL, 5000, 9990}'::int[]) start
	WHERE ARRAY(SELECT id FROM item WHERE ctid = ANY ((SELECT payload_first_by_key('item', filter, n, start))::tid[])
			AND id >= coalesce(start, 0) ORDER BY id LIMIT n)
		<> ARRAY(SELECT id FROM passing p WHERE p.name = f.name AND id >= coalesce(start, 0) ORDER BY id LIMIT n)
$$, 'first rows by key');

CREATE TABLE point AS SELECT id::point_id, payload FROM item WHERE id < 100;
ALTER TABLE point ADD PRIMARY KEY (id);
SELECT is(payload_first_by_point_id('point', '{}', 5, '50'), payload_first_by_key('point', '{}', 5, '50'::point_id), 'and by point_id');

CREATE TABLE orders (path, type, starts) AS VALUES
	('price', 'float', '{NULL, 0, 50000.05}'::numeric[]),
	('stars', 'integer', '{NULL, 1, 0.5, 1700000000000004001, -1700000000000004001, 9223372036854775807}'),
	('at', 'datetime', '{NULL, 1704153600000000, 1704153600000001}'),
	('o[].n', 'integer', '{NULL, 5}'), ('o[].f', 'float', '{NULL, 5.00005e305}');
CREATE TABLE valued AS SELECT path, item.ctid AS tid, id, unnest(CASE type
	WHEN 'float' THEN payload_distinct_floats(payload, path)::numeric[]
	WHEN 'integer' THEN payload_distinct_integers(payload, path) ELSE payload_distinct_datetimes(payload, path) END) AS value
FROM orders, item;
CREATE INDEX ON valued (path, tid);
CREATE FUNCTION page(tid[], text, sign int, start numeric) RETURNS int[] STABLE RETURN ARRAY(
	SELECT id FROM unnest($1) u (tid) JOIN valued USING (tid) WHERE path = $2 AND (sign * value >= sign * start) IS NOT FALSE
	ORDER BY sign * value, sign * id LIMIT 25);
ANALYZE valued;
SELECT is(array_agg((name, sign, start)::text) FILTER (WHERE
		page(payload_first_by_value('item', filter, 25, path, type, sign < 0, start), path, sign, start)
		<> page(ARRAY(SELECT tid FROM passing p WHERE p.name = f.name), path, sign, start)), NULL, 'first rows by ' || path)
FROM filters f, orders, unnest(starts) start, unnest('{1, -1}'::int[]) sign GROUP BY path;

SELECT is((SELECT ARRAY[count(*), count(p)] FROM unnest(payload_sample('item', filter, n)) u (tid)
		LEFT JOIN passing p ON p.name = f.name AND p.tid = u.tid),
	array_fill(least(n, payload_count('item', filter)), '{2}'), format('sample of %s: %s', n, name))
FROM filters f, unnest('{10, 6000}'::int[]) n;

CREATE TABLE uneven AS SELECT i AS id, jsonb_build_object('pad', repeat('x', CASE WHEN i <= 1000 THEN 1000 ELSE 100 END)) AS payload
FROM generate_series(1, 4000) i;
SELECT cmp_ok(abs(avg((id <= 1000)::int) - 0.25), '<', 0.06, 'a sample does not prefer long rows')
FROM (SELECT unnest(payload_sample('uneven', '{}', 10)) AS tid FROM generate_series(1, 400)) s JOIN uneven ON uneven.ctid = tid;

-- Ten times the rows, with no VACUUM and no ANALYZE.
CREATE TABLE small (id int PRIMARY KEY, payload jsonb);
CREATE TABLE large (id int PRIMARY KEY, payload jsonb);
INSERT INTO large SELECT i, usual(i) FROM generate_series(1, 100000) i;
INSERT INTO small SELECT * FROM large WHERE id <= 10000;
DO $$
DECLARE
	t text;
BEGIN
	FOREACH t IN ARRAY '{small, large}'::text[] LOOP
		EXECUTE format('CREATE INDEX ON %1$s USING gin (payload payload_keyword_ops (path = tag));
			CREATE INDEX ON %1$s USING gin (payload payload_float_ops (path = price));
			CREATE INDEX ON %1$s USING gin (payload payload_integer_ops (path = stars));
			CREATE INDEX ON %1$s (id) WHERE payload ~@ %2$L', t, (SELECT filter FROM filters WHERE name = 'null'));
	END LOOP;
END $$;
CREATE FUNCTION buffers(call text) RETURNS int LANGUAGE plpgsql AS $$
DECLARE
	plan json;
BEGIN
	EXECUTE 'SELECT ' || call; -- fills the catalog caches
	EXECUTE 'EXPLAIN (ANALYZE, BUFFERS, FORMAT JSON) SELECT ' || call INTO plan;
	RETURN (plan #>> '{0, Plan, Shared Hit Blocks}')::int + (plan #>> '{0, Plan, Shared Read Blocks}')::int;
END $$;
SELECT cmp_ok(buffers(format(call, 'large', filter)), '<=', 2 * buffers(format(call, 'small', filter)) + 20,
	'buffers of ' || format(call, 't', name))
FROM filters, unnest(ARRAY[
	'payload_first_by_key(%L, %L, 50, 100)', 'payload_sample(%L, %L, 200)', 'payload_count(%L, %L, false)',
	$$payload_first_by_value(%L, %L, 50, 'price', 'float', true)$$, $$payload_first_by_value(%L, %L, 50, 'stars', 'integer')$$,
	$$payload_count_missing(%L, 'price', 'float')$$]) call
WHERE name IN ('all', 'half', 'none', 'not', 'null');

SELECT is(ARRAY(SELECT id FROM large WHERE ctid = ANY ((SELECT payload_first_by_value('large', filter, 20, 'stars', 'integer', true))::tid[])
		ORDER BY payload -> 'stars' DESC, id DESC LIMIT 20),
	ARRAY(SELECT id FROM large WHERE payload_match(payload, filter) ORDER BY payload -> 'stars' DESC, id DESC LIMIT 20), 'first of very many ties: ' || name)
FROM filters;

-- Estimates ask the table about a few rows, whatever the share of matches.
CREATE TABLE wide_filters (name, filter) AS SELECT * FROM filters WHERE name IN ('all', 'half', 'not') UNION ALL VALUES
	('overlapping keys', '{"must": {"key": "tag", "match": {"any": ["half0", "half1", "rare1", "rare2"]}}}'::jsonb),
	('floats', '{"must": {"key": "price", "range": {"gt": 20000, "lt": 30000}}}'),
	('integers', '{"must": {"key": "stars", "range": {"gte": 1}}}');
CREATE FUNCTION check_estimates(state text) RETURNS SETOF text BEGIN ATOMIC
	SELECT ok(abs(payload_count('large', filter, false) - n) <= 0.25 * n, format('estimate %s: %s', state, name))
	FROM wide_filters, payload_count('large', filter) n
	UNION ALL
	SELECT is((SELECT count(*) FROM jsonb_to_recordset(payload_count_values('large', filter, 999, path, type)) e (value text, count int)
			FULL JOIN jsonb_to_recordset(payload_count_values('large', filter, 999, path, type, exact => false)) a (value text, count int) USING (value)
			WHERE (abs(a.count - e.count) <= CASE WHEN e.count <= 256 THEN 0 ELSE 0.3 * e.count END) IS NOT TRUE),
		0::bigint, format('estimated facet of %s %s: %s', path, state, name))
	FROM wide_filters, (VALUES ('tag', 'keyword'), ('stars', 'integer')) AS v (path, type);
END;
SELECT check_estimates('after a load');
SELECT cmp_ok(buffers(format(call, filter)), '<', 300, 'buffers of ' || format(call, name))
FROM wide_filters, unnest(ARRAY[$$payload_count_values('large', %L, 1, 'tag', 'keyword', exact => false)$$,
	$$payload_count_values('large', %L, 3, 'stars', 'integer', exact => false)$$]) call WHERE name IN ('all', 'half');
SELECT cmp_ok(buffers(format($$payload_count('large', %L, false)$$, filter)), '<', 180, 'buffers of an estimate: ' || name)
FROM wide_filters WHERE name IN ('half', 'overlapping keys', 'floats', 'integers');

CREATE FUNCTION check_stars(state text) RETURNS text RETURN (
	SELECT is(payload_count_values('large', '{}', 5, 'stars', 'integer', count(*)), payload_facet(payload, 'stars', 'integer', 5), 'facet ' || state) || E'\n' ||
		cmp_ok(buffers(format($$payload_count_values('large', '{}', 5, 'stars', 'integer', %s)$$, count(*))), '<', 150, 'buffers of a facet ' || state)
	FROM large);
INSERT INTO large VALUES (-1, '{}'), (-2, '{"stars": 7}');
SELECT check_stars('of new rows');
DELETE FROM large WHERE id = -2;
SELECT check_stars('with a dead row at the end');
INSERT INTO large VALUES (-3, '{"stars": [1, 2]}');
SELECT check_stars('with an array');
DELETE FROM large WHERE id > 70000 OR payload -> 'stars' = '0';
SELECT check_estimates('with dead rows');

-- Thousands of values. Only the rows of the leading ones are read, unless dead rows have put the wrong ones first.
CREATE TABLE chunk AS SELECT i AS id, jsonb_build_object('document', lot(i, 8, 6000), 'name', 'n' || i % 3000,
	'tag', 'half' || lot(i, 1, 2), 'pad', repeat('x', 400)) AS payload FROM generate_series(1, 30000) i;
CREATE INDEX ON chunk USING gin (payload payload_integer_ops (path = document));
CREATE INDEX ON chunk USING gin (payload payload_keyword_ops (path = name));
CREATE INDEX ON chunk USING gin (payload payload_keyword_ops (path = tag));
CREATE VIEW chunk_facets AS SELECT * FROM filters, (VALUES ('document', 'integer'), ('name', 'keyword')) AS v (path, type)
WHERE name IN ('all', 'half', 'not');
CREATE FUNCTION check_leading(state text) RETURNS SETOF text BEGIN ATOMIC
	SELECT is(payload_count_values('chunk', filter, 7, path, type), hits, format('leading %s %s: %s', path, state, name)) || E'\n' ||
		ok((payload_count_values('chunk', filter, 7, path, type, exact => false) #> '{6, count}')::int / (hits #> '{6, count}')::real
			BETWEEN 0.89 AND 1, 'an estimate finds nearly as frequent ones')
	FROM chunk_facets, LATERAL (SELECT payload_facet(payload, path, type, 7) AS hits FROM chunk WHERE payload_match(payload, filter)) AS plain;
END;
SELECT check_leading('after a load');
SELECT cmp_ok(buffers(format($$payload_count_values('chunk', %L, 7, %L, %L)$$, filter, path, type)), '<', 300,
	format('buffers of the leading %s: %s', path, name)) FROM chunk_facets;
UPDATE chunk SET payload = payload || '{"tag": "half0"}' WHERE id % 997 < 2;
SELECT check_leading('with a few replaced rows');
INSERT INTO chunk SELECT -id, payload - 'pad' FROM chunk WHERE id <= 20000;
SELECT is(payload_count('chunk', filter), (SELECT count(*) FROM chunk WHERE payload_match(payload, filter)), 'any of 20 pending ' || path) || E'\n' ||
	cmp_ok(buffers(format($$payload_count('chunk', %L)$$, filter)), '<', 600, 'their pending list of 50 pages is not read for each')
FROM unnest('{document, name}'::text[]) path, LATERAL (SELECT jsonb_build_object('must', jsonb_build_object('key', path, 'match',
	jsonb_build_object('any', jsonb_agg(payload -> path)))) AS filter FROM chunk WHERE id BETWEEN 1 AND 20) AS twenty;
DELETE FROM chunk WHERE payload ->> 'name' < 'n8';
SELECT check_leading('when the first keys are dead');

SELECT throws_ok($$SELECT payload_count('source', '{}')$$, '42809', NULL, 'a view is refused');
SELECT throws_ok($$SELECT payload_count('item', '{}', payload_column => 'note')$$, '"item" has no jsonb column "note"');
SELECT throws_ok($$SELECT payload_sample('item', '{}', -1)$$, 'the number of rows must not be negative, but is -1');
SELECT throws_ok($$SELECT payload_first_by_key('item', '{}', 1, 'x'::text)$$,
	'the start has type text, but the primary key of "item" has type integer');
SELECT throws_ok($$SELECT payload_first_by_value('item', '{}', 1, 'tag', 'keyword')$$, 'cannot order by a field of type "keyword"');
SELECT throws_ok($$SELECT payload_first_by_value('item', '{}', 1, 'price', 'float', start => 'NaN')$$, 'the start must not be NaN');
CREATE ROLE payload_reader;
GRANT SELECT ON small TO payload_reader;
ALTER TABLE small ENABLE ROW LEVEL SECURITY;
SELECT throws_ok($$SET LOCAL ROLE payload_reader; SELECT payload_count('item', '{}')$$, 'permission denied for table item');
SELECT throws_ok($$SET LOCAL ROLE payload_reader; SELECT payload_count('small', '{}')$$,
	'this function would bypass the row-level security of "small"');

SELECT * FROM finish();
