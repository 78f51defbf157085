-- nested conditions with several indexes, nested indexes, and substrings
CREATE TABLE products (id int PRIMARY KEY, payload jsonb);
INSERT INTO products
SELECT i, jsonb_build_object('name', 'item ' || i % 500, 'o', jsonb_agg(jsonb_build_object(
	'c', 'c' || h % 41, 'p', h / 41 % 100, 'w', (h / 4100 % 50 - 25) / 2.0) ORDER BY k))
FROM generate_series(1, 10000) AS i, generate_series(0, i % 12) AS k,
	LATERAL (SELECT ('x' || left(md5(i || ' ' || k), 7))::bit(28)::int AS h) AS hash
GROUP BY i;
INSERT INTO products VALUES (0, NULL), (-1, '{"o": {"c": "c7", "p": 11}}'), (-2, '{"o": [1, null, {"c": ["x", "c7"], "p": 11.0}]}'),
	(-3, '{"o": [{"c": "x", "w": 1e305}, {"c": "x", "w": -1e305}]}'), (-4, jsonb_build_object('name', repeat('x', 300) || 'm 49'));
CREATE TABLE unindexed AS TABLE products;

-- the plan without its conditions
CREATE FUNCTION nodes_of(query text) RETURNS SETOF text LANGUAGE plpgsql AS $$
DECLARE line text;
BEGIN
	FOR line IN EXECUTE 'EXPLAIN (COSTS OFF) ' || query LOOP
		IF line !~ '(Cond|Filter):' THEN RETURN NEXT line; END IF;
	END LOOP;
END $$;
-- the rows that the indexes give, those that pass, and whether they are those of the table without indexes
CREATE FUNCTION outcome(condition text, OUT candidates int, OUT passed int, OUT same boolean) LANGUAGE plpgsql AS $$
DECLARE plan json;
BEGIN
	EXECUTE 'EXPLAIN (ANALYZE, FORMAT JSON) SELECT id FROM products WHERE ' || condition INTO plan;
	plan := plan -> 0 -> 'Plan';
	passed := (plan ->> 'Actual Rows')::numeric;
	candidates := passed + coalesce((plan ->> 'Rows Removed by Filter')::int, 0) + coalesce((plan ->> 'Rows Removed by Index Recheck')::int, 0);
	EXECUTE format('SELECT ARRAY(SELECT id FROM products WHERE %1$s ORDER BY id) = ARRAY(SELECT id FROM unindexed WHERE %1$s ORDER BY id)', condition) INTO same;
END $$;
\set inner '{"must": [{"key": "c", "match": {"value": "c7"}}, {"key": "p", "range": {"gte": 10, "lt": 13}}]}'
\set filter '{"must": {"nested": {"key": "o", "filter": ' :inner '}}}'
SELECT format('payload ~@ %L', :'filter') AS condition \gset
SELECT * FROM outcome(:'condition');

-- ordinary indexes find the rows that have both values, in any elements
CREATE INDEX products_c ON products USING gin (payload payload_keyword_ops (path = 'o[].c'));
CREATE INDEX products_p ON products USING gin (payload payload_integer_ops (path = 'o[].p'));
VACUUM ANALYZE products;
SET enable_seqscan = off;
SELECT nodes_of('SELECT id FROM products WHERE ' || :'condition');
SELECT * FROM outcome(:'condition');

-- nested indexes find those that have them in one slot
DROP INDEX products_c, products_p;
CREATE INDEX products_c ON products USING gin (payload payload_keyword_ops (path = 'o[].c', nested = 'o'));
CREATE INDEX products_p ON products USING gin (payload payload_integer_ops (path = 'o[].p', nested = 'o[]'));
CREATE INDEX products_w ON products USING gin (payload payload_float_ops (path = 'o[].w', nested = 'o'));
RESET enable_seqscan;
SELECT nodes_of('SELECT id FROM products WHERE ' || :'condition');
SELECT * FROM outcome(:'condition');
SELECT * FROM outcome(format('payload_match(payload, %L)', :'filter'));
SELECT * FROM outcome(format('payload_test(payload, ''o'', ''nested'', %L)', :'inner'));
SELECT * FROM outcome('NOT ' || :'condition');
SELECT * FROM outcome(:'condition' || ' OR id = 5');

-- in a small table they serve as ordinary ones, because a lookup for each slot would cost more than a scan
CREATE TABLE few (LIKE products);
INSERT INTO few SELECT * FROM products WHERE id <= 2000;
CREATE INDEX ON few USING gin (payload payload_keyword_ops (path = 'o[].c', nested = 'o'));
CREATE INDEX ON few USING gin (payload payload_integer_ops (path = 'o[].p', nested = 'o'));
VACUUM ANALYZE few;
SELECT count(*) BETWEEN 1 AND 2 AS few_lookups FROM nodes_of('SELECT id FROM few WHERE ' || :'condition') AS node WHERE node ~ 'Bitmap Index';
SELECT ARRAY(SELECT id FROM few WHERE :condition ORDER BY id) = ARRAY(SELECT id FROM unindexed WHERE id <= 2000 AND :condition ORDER BY id) AS same;
DROP TABLE few;

-- a generic plan looks into slots too, for the fields that the schema names and demands
SET plan_cache_mode = force_generic_plan;
PREPARE offers (jsonb) AS SELECT count(*) FROM products WHERE payload_test(payload, 'o', 'nested', $1,
	'{"o[].c": "keyword", "o[].p": "integer", "o[].w": {"type": "float", "nested": "o", "demanded": false}}');
SELECT substring(node FROM 'Bitmap.*') AS node, count(*) FROM nodes_of(format('EXECUTE offers(%L)', :'inner')) AS node
WHERE node ~ 'Bitmap' GROUP BY 1 ORDER BY 2, substring(node FROM 'Bitmap.*') COLLATE "C";
EXECUTE offers(:'inner');
EXECUTE offers('{"must_not": {"key": "c", "match": {"prefix": "c"}}}');
EXECUTE offers(NULL);
RESET plan_cache_mode;

-- other conditions use a nested index like an ordinary one, and it changes no result
SET enable_seqscan = off;
SELECT path, test, value, o.* FROM (VALUES
	('o[].c', 'match_keyword', '"c7"'), ('o[].c', 'prefix', '""'), ('o[].c', 'substring', '"7"'), ('o[].c', 'substring', '"\u0003"'),
	('o[].p', 'range', '{"gt": 97}'), ('o[].p', 'is_empty', 'true'),
	('o[].w', 'range', '{"gt": 11.5}'), ('o[].w', 'range', '{"gt": 1e304}'), ('o[].w', 'range', '{"gt": 20, "lt": 1e304}'),
	('o', 'nested', '{"must": [{"key": "c", "match": {"substring": "40"}}, {"key": "w", "range": {"gte": 0, "lte": 0}}]}'),
	('o', 'nested', '{"must": [{"key": "c", "match": {"value": "x"}}, {"key": "w", "range": {"lt": -1e304}}]}')
	) AS t (path, test, value), outcome(format('payload_test(payload, %L, %L, %L)', path, test, value)) AS o;
SELECT payload_facet('products_c', 2), payload_facet(payload, 'o[].c', 'keyword', 2) FROM products;

-- a keyword index looks for a substring among its keys, unless it has a great many
CREATE INDEX products_name ON products USING gin (payload payload_keyword_ops (path = 'name'));
SELECT nodes_of($$SELECT id FROM products WHERE payload_test(payload, 'name', 'substring', '"m 49"')$$);
SELECT * FROM outcome($$payload_test(payload, 'name', 'substring', '"m 49"')$$);
RESET enable_seqscan;
INSERT INTO products SELECT -5, jsonb_build_object('name', jsonb_agg('name ' || i)) FROM generate_series(1, 25000) AS i;
VACUUM products;
SELECT nodes_of($$SELECT id FROM products WHERE payload_test(payload, 'name', 'substring', '"m 49"')$$);

-- many or long conditions get one index each, so that planning stays fast
CREATE FUNCTION lookups_in(condition text) RETURNS boolean LANGUAGE plpgsql AS $$
DECLARE plan json;
BEGIN
	EXECUTE 'EXPLAIN (FORMAT JSON) SELECT id FROM products WHERE ' || condition INTO plan;
	RETURN plan::text LIKE '%payload_recheck%';
END $$;
SELECT n, lookups_in(repeat(format('payload_test(payload, ''o'', ''nested'', %L) AND ', :'inner'), n) || 'true') FROM unnest('{1,16,17,300}'::int[]) n;
SELECT n, lookups_in(format('payload ~@ %L', jsonb_set(:'filter', '{must,nested,filter,must,0,match}',
	jsonb_build_object('any', ARRAY(SELECT 'c' || i FROM generate_series(1, n) i))))) FROM unnest('{5,5000}'::int[]) n;
DROP FUNCTION lookups_in;

-- a filter that is the predicate of an index stays whole
CREATE UNIQUE INDEX products_part ON products ((-id)) WHERE payload ~@ :'filter';
INSERT INTO products SELECT * FROM products WHERE false ON CONFLICT ((-id)) WHERE payload ~@ :'filter' DO NOTHING;
SELECT nodes_of('SELECT id FROM products WHERE ' || :'condition' || ' ORDER BY -id LIMIT 1');
DROP INDEX products_part;
SELECT count(*) FROM products WHERE payload ~@ '[{"must": [{"key": "a", "match": {"value": 1}}, {"key": "b", "match": {"value": 1}}]}, "x", 0]';

-- by themselves, the planner's functions are ~@ and true
SELECT payload_recheck('{"o": []}', :'filter'), payload_lookup('{"o": []}', :'filter', 'o[].c', 0);

CREATE INDEX ON products USING gin (payload payload_keyword_ops (path = 'o.c', nested = 'o'));
CREATE INDEX ON products USING gin (payload payload_text_ops (path = 'a[].o[].c', nested = 'a[].o'));
CREATE INDEX ON products USING gin (payload payload_geo_ops (path = 'o[].c', nested = ''));

DROP TABLE products, unindexed;
DROP FUNCTION nodes_of, outcome;
