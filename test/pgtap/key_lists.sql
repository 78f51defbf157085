-- key_lists.sql: lists of keys that are known only at run time give the right rows, use indexes, and leak nothing.
SELECT no_plan();

DO 'BEGIN PERFORM setseed(0.5); END';
SET jit = off;
SET max_parallel_maintenance_workers = 0;
SELECT to_regcollation('"und-x-icu"') IS NOT NULL AS has_icu \gset
\if :has_icu
CREATE COLLATION any_case (provider = icu, locale = 'und-u-ks-level2', deterministic = false);
\else
SELECT skip('this PostgreSQL has no ICU, so titles have the collation C');
CREATE COLLATION any_case FROM "C";
\endif
CREATE FUNCTION q() RETURNS vector IMMUTABLE PARALLEL SAFE RETURN '[0.5, 0.5, 0.5]'::vector;
CREATE FUNCTION me() RETURNS int STABLE PARALLEL SAFE RETURN current_setting('app.reader')::int;
CREATE TABLE note AS SELECT i AS id, nullif(i / 2, 0) AS doc, i % 1500 AS owner, ('d' || i / 2)::varchar AS label,
	(CASE WHEN :'has_icu' THEN 'D' ELSE 'd' END || i / 2) COLLATE any_case AS title, (i / 2)::point_id AS point,
	ARRAY[random(), random(), random()]::vector(3) AS v
FROM generate_series(1, 6000) i;
CREATE INDEX by_doc ON note (doc);
CREATE INDEX by_owner ON note (owner);
CREATE INDEX by_label ON note USING hash (label);
CREATE INDEX by_point ON note (point);
CREATE INDEX by_title ON note (title);
CREATE INDEX ON note USING hnsw (v vector_l2_ops);
-- Reader n may see every n-th document. Each list has duplicates, a NULL and a key beyond int.
CREATE TABLE access AS SELECT reader, doc, ('d' || doc)::varchar AS label
FROM unnest('{2, 200, 300}'::int[]) reader,
	LATERAL (SELECT generate_series(0, 3000, reader) UNION ALL VALUES (600), (NULL), (4294967297)) docs (doc);
CREATE INDEX ON access (reader, doc);
CREATE FUNCTION my_docs() RETURNS bigint[] STABLE RETURN ARRAY(SELECT doc FROM access WHERE reader = me());
VACUUM ANALYZE note, access;
ALTER TABLE note ENABLE ROW LEVEL SECURITY;
CREATE POLICY mine ON note;
GRANT ALL ON note, access TO pg_monitor;

CREATE FUNCTION lines_of(statement text, reader int) RETURNS text LANGUAGE plpgsql SET role = pg_monitor AS $$
DECLARE
	line record;
	lines text := '';
BEGIN
	PERFORM set_config('app.reader', reader::text, true);
	FOR line IN EXECUTE statement LOOP
		lines := lines || line || E'\n';
	END LOOP;
	RETURN lines;
END $$;
CREATE FUNCTION exact_lines_of(statement text, reader int) RETURNS text SET enable_indexscan = off
	RETURN lines_of(statement, reader);
CREATE FUNCTION plan_of(statement text, reader int) RETURNS text
	RETURN lines_of('EXPLAIN (ANALYZE, COSTS OFF, TIMING OFF) ' || statement, reader);
CREATE FUNCTION nearest(condition text = 'true') RETURNS text
	RETURN format('SELECT id FROM note WHERE %s ORDER BY v <-> q() LIMIT 10', condition);
CREATE FUNCTION is_right(statement text, reader int, pattern text, name text) RETURNS SETOF text BEGIN ATOMIC
	VALUES (is(lines_of(statement, reader), exact_lines_of(statement, reader), name || ': rows')),
		(matches(plan_of(statement, reader), pattern, name || ': plan'));
END;
CREATE FUNCTION is_served(policy text) RETURNS SETOF text LANGUAGE plpgsql AS $$ BEGIN
	EXECUTE format('ALTER POLICY mine ON note USING (%s)', policy);
	RETURN QUERY SELECT is_right(nearest(), 200, 'Strategy: exact over bitmap"', policy || ', few keys');
	RETURN QUERY SELECT is_right(nearest(), 2, 'Strategy: graph, [a-z ]*"', policy || ', many keys');
	RETURN QUERY SELECT is_right(nearest(), 7, 'Strategy: exact over bitmap"', policy || ', no keys');
END $$;
\set listed 'doc IN (SELECT doc FROM access WHERE reader = me())'
\set exists 'EXISTS (SELECT FROM access a WHERE reader = me() AND a.doc = note.doc)'

SELECT is_served(policy) FROM unnest(ARRAY[
	:'listed',
	:'exists',
	'owner = me() OR ' || :'listed',
	'owner = me() OR (id % 9 > 0 AND ' || :'exists' || ')',
	'doc = ANY (ARRAY(SELECT doc FROM access WHERE reader = me()))',
	'doc = ANY ((SELECT array_agg(doc) FROM access WHERE reader = me())::bigint[])',
	'doc = ANY (my_docs())',
	'point = ANY (my_docs())',
	'doc IN (SELECT unnest(my_docs()))',
	'label IN (SELECT label FROM access WHERE reader = me())',
	'title IN (SELECT label FROM access WHERE reader = me())',
	'me() = 0 OR doc IN (SELECT doc FROM access WHERE reader = me() AND 1 / (SELECT me()) >= 0)']) policy;
SELECT is_right(nearest(), 0, 'Strategy: graph', 'a term without columns opens all rows, and its list is not run');
SELECT is_right(nearest('owner < 5'), 0, 'by_owner \(actual', 'another bitmap still serves then');

ALTER POLICY mine ON note USING (owner = 1 OR (me() > 0 AND doc IN (SELECT doc FROM access WHERE reader = 400 / (SELECT me()))));
SELECT is_right(nearest(), 0, 'exact over bitmap', 'a bitmap does not run a guarded list');
ALTER POLICY mine ON note USING (owner < me() OR :listed);
SELECT is_right(nearest('owner < me()'), 300, 'on access \(never', 'a list is not fetched if WHERE implies another branch');
CREATE TABLE shared AS SELECT i % 3000 AS doc FROM generate_series(1, 30000) i;
CREATE INDEX ON shared (doc);
ANALYZE shared;
GRANT SELECT ON shared TO pg_monitor;
ALTER POLICY mine ON note USING (EXISTS (SELECT FROM shared s WHERE s.doc = note.doc));
SELECT is_right(nearest('owner < 3'), 0, '^(?!.*rows=30000)', 'a few rows are looked up in a long list');

ALTER POLICY mine ON note USING (:exists);
SELECT matches(plan_of(nearest(), 2), 'Seq Scan on access[^\n]*never executed', 'no table is scanned for a few lookups');
SET enable_seqscan = off;
SELECT matches(plan_of(nearest(), 2), 'actual rows=51[23](\.00)? loops=1\)', 'only the start of a long list is fetched');
SELECT is_right(nearest('id % 100 < 1'), 2, 'on access[^\n]* loops=2\)', 'the rest follows after many lookups');
RESET enable_seqscan;
SELECT is_right(nearest() || ' FOR UPDATE', 200, 'exact over bitmap', 'FOR UPDATE');

-- A simple IN is looked up too. Other subqueries must stay whole.
CREATE VIEW all_notes WITH (security_invoker) AS SELECT * FROM note;
GRANT SELECT ON all_notes TO pg_monitor;
CREATE FUNCTION keeps_rows_of_in(keys text, pattern text) RETURNS SETOF text LANGUAGE plpgsql AS $$
DECLARE
	expected text := (SELECT lines_of(format('SELECT id FROM all_rows WHERE doc = ANY (ARRAY(%s)) ORDER BY v <-> q() LIMIT 10', keys), 2));
BEGIN
	EXECUTE format('ALTER POLICY mine ON note USING (doc IN (%s))', keys);
	RETURN NEXT is(lines_of(nearest(), 2), expected, keys || ': rows');
	RETURN NEXT matches(plan_of(replace(nearest(), 'note', 'all_notes'), 2), pattern, keys || ': plan');
END $$;
CREATE TABLE all_rows AS SELECT id, doc, v FROM note;
GRANT SELECT ON all_rows TO pg_monitor;
SELECT keeps_rows_of_in(keys, 'Index Cond: [^\n]*doc = note.doc') FROM unnest(ARRAY[
	'SELECT doc FROM access WHERE reader = (SELECT me())',
	'SELECT doc FROM access WHERE reader = me() ORDER BY doc',
	'SELECT a.doc FROM access a JOIN (VALUES (2), (3)) team (reader) USING (reader)']) keys;
SELECT keeps_rows_of_in(keys, '^(?!.*= note.doc).*Vector Search') FROM unnest(ARRAY[
	'SELECT doc FROM access WHERE reader = me() ORDER BY doc LIMIT 900',
	'SELECT doc FROM access WHERE reader = me() ORDER BY doc OFFSET 600',
	'SELECT DISTINCT doc FROM access WHERE reader = me()',
	'SELECT DISTINCT ON (doc / 4) doc FROM access WHERE reader = me() ORDER BY doc / 4, doc',
	'SELECT doc FROM access WHERE reader = me() GROUP BY doc HAVING doc % 4 = 0',
	'SELECT doc FROM access WHERE reader = me() EXCEPT SELECT generate_series(0, 3000, 4)',
	'SELECT doc + 1 FROM access WHERE reader = me()']) keys;
CREATE TABLE letter AS SELECT id, doc, 'word' || repeat(' more', id % 50) AS body FROM note;
CREATE INDEX words ON letter USING inverted (body) WITH (share_statistics);
ANALYZE letter;
ALTER TABLE letter ENABLE ROW LEVEL SECURITY;
CREATE POLICY mine ON letter USING (:listed);
GRANT SELECT ON letter TO pg_monitor;
SELECT is_right($$SELECT id FROM letter ORDER BY body <#> to_textquery('word', 'words'), id LIMIT 10$$, 2,
	'Index Cond: [^\n]*doc = letter.doc', 'a text search looks keys up too');
ALTER POLICY mine ON note USING (:listed);
SELECT doesnt_match(plan_of(statement, 2), '= note.doc', 'IN stays as it is in ' || statement)
FROM unnest(ARRAY['SELECT id FROM note ORDER BY id LIMIT 10', 'SELECT id FROM note ORDER BY v <-> q()']) statement;
CREATE FUNCTION near_notes(query vector) RETURNS SETOF int LANGUAGE sql STABLE AS 'SELECT id FROM note ORDER BY v <-> query LIMIT 10';
SELECT is_right('SELECT * FROM near_notes(q())', 2, 'doc = note.doc', 'IN is looked up in an SQL function');
PREPARE by_text (text) AS SELECT count(*) FROM note WHERE $1 = '' OR id IN (SELECT * FROM near_notes($1::vector));
SELECT lives_ok($$EXECUTE by_text ('')$$, 'the arguments of a call in a dead branch are not computed');
PREPARE by_function AS SELECT * FROM near_notes(q());
SELECT results_eq('by_function', nearest(), 'its plan has no policy for the owner');
SELECT is(lines_of('EXECUTE by_function', 200), exact_lines_of(nearest(), 200), 'another role gets another plan');
CREATE OR REPLACE FUNCTION near_notes(query vector) RETURNS SETOF int LANGUAGE sql STABLE AS 'SELECT 7';
SELECT is(lines_of('EXECUTE by_function', 200), E'(7)\n', 'a changed function gets one too');
ALTER POLICY mine ON note USING (true);
SELECT is_right(replace(nearest('(owner = 7 OR ' || :'listed' || ')'), 'note', 'all_notes'), 2, 'doc = note.doc', 'IN is looked up around a view');
ALTER POLICY mine ON note USING (NOT :listed);
SELECT is(lines_of(nearest(), 2), '', 'NOT IN does not become NOT EXISTS');

-- PostgreSQL would expect each lookup to end early, and scan the whole table for most rows.
CREATE TABLE sale AS SELECT i % 10 AS doc FROM generate_series(1, 20000) i;
ANALYZE sale;
GRANT SELECT ON sale TO pg_monitor;
\set sold 'doc IN (SELECT doc FROM sale)'
\set one_scan '^(?!.*on sale[^\\n]* loops=(?!1\\))).*on sale'
ALTER POLICY mine ON note USING (true);
SELECT is_right(nearest(condition || ' AND (owner = 7 OR ' || :'sold' || ')'), 0, :'one_scan', 'one scan beside ' || condition)
FROM unnest(ARRAY['id % 3 = 0', 'owner < 3']) condition;
ALTER POLICY mine ON note USING (:sold);
SELECT is_right(nearest('id % 3 = 0'), 0, :'one_scan', 'one scan for a policy');

-- Branches that read no column.
CREATE FUNCTION is_bypassed(policy text) RETURNS SETOF text LANGUAGE plpgsql AS $$ BEGIN
	EXECUTE format('ALTER POLICY mine ON note USING (%s)', policy);
	RETURN QUERY SELECT is_right(nearest(), 7, 'exact over bitmap.*by_owner \(actual', policy || ', false');
	RETURN QUERY SELECT is_right(nearest(), 0, 'Strategy: graph', policy || ', true');
END $$;
SELECT is_bypassed(policy) FROM unnest(ARRAY[
	'owner = me() OR me() = 0',
	'(SELECT me() = 0) OR owner = me() OR owner = me() + 1',
	'owner = me() OR (current_user <> ''nobody'' AND me() = 0)',
	'owner = me() OR nullif(me(), 7) = 0',
	'owner = me() OR me() + 200 IN (SELECT reader FROM access)']) policy;
ALTER POLICY mine ON note USING (me() = 0 OR (me() <> 7 AND doc = 600 / ((SELECT me()) - 7)) OR owner = me());
SELECT is_right(nearest(), reader, 'by_doc \(actual', 'a branch guards its key for reader ' || reader) FROM unnest('{7, 8}'::int[]) reader;
ALTER POLICY mine ON note USING (me() = 0 OR (me() <> 7 AND doc = me() + 30) OR id % 2 = 0);
SELECT is_right(nearest('owner < me() + 30'), 7, 'Vector Search.*by_owner \(actual', 'another condition still gets a guarded key');
ALTER POLICY mine ON note USING (doc = me() OR me() = 0);
SELECT is_right(nearest('me() > 0 OR owner = 1'), 7, 'by_doc \(actual', 'one bypass leaves the bitmap of another condition');
SELECT is_right(nearest('me() > 0 OR owner = 1'), 0, 'by_owner \(actual', 'also the other way round');

ALTER POLICY mine ON note USING (:listed);
SELECT is_right(nearest('me() > 0 OR owner = 1'), 200, 'by_doc \(actual', 'a bypass leaves the bitmap of a list');
SELECT is_right(nearest('owner < 400'), 200, 'by_doc \(actual', 'a short list gives the smaller bitmap');
SELECT is_right(nearest('owner < 30'), 2, 'by_doc \(never', 'a long list gives the larger bitmap');
PREPARE search AS SELECT id FROM note ORDER BY v <-> q() LIMIT 10;
SELECT is(lines_of('EXECUTE search', reader), exact_lines_of(nearest(), reader), 'one plan serves reader ' || reader)
FROM unnest('{200, 2, 7, 300}'::int[]) reader;

ALTER POLICY mine ON note USING (doc IN (SELECT doc + 0 FROM access WHERE reader = me()));
SELECT set_config(name, 'on', false) AS parallel FROM pg_settings WHERE name IN ('force_parallel_mode', 'debug_parallel_query') \gset
SELECT matches(plan_of(nearest(), 200), 'Gather.*Vector Search.*by_doc \(actual rows=29', 'a parallel worker fetches the list');
SELECT set_config(name, 'off', false) AS parallel FROM pg_settings WHERE name IN ('force_parallel_mode', 'debug_parallel_query') \gset

ALTER POLICY mine ON note USING (:listed);

-- Security.
CREATE FUNCTION leak(doc int) RETURNS int IMMUTABLE COST 0.001 LANGUAGE plpgsql AS $$ BEGIN
	ASSERT current_user <> 'pg_monitor' OR doc % public.me() = 0, 'saw a hidden row';
	RETURN doc;
END $$;
CREATE INDEX by_leak ON note (leak(doc));
SELECT is_right(nearest('leak(doc) > 0'), reader, 'Vector Search', 'a leaky function, reader ' || reader)
FROM unnest('{2, 200}'::int[]) reader;
SELECT is_right(nearest('owner = 1 OR leak(doc) IN (SELECT generate_series(1, 30))'), 2, '^(?!.*by_leak).*Vector Search',
	'a leaky operand gets no index before the policy');
CREATE POLICY also ON note AS RESTRICTIVE USING (id % 9 > 0);
SELECT is_right(nearest(), 200, 'exact over bitmap', 'a leakproof list gets an index after another policy');
DROP POLICY also ON note;

BEGIN;
SELECT exact_lines_of(nearest(), 200) AS before \gset
SET ROLE pg_monitor;
DECLARE early CURSOR FOR SELECT id FROM note ORDER BY v <-> q() LIMIT 10;
RESET ROLE;
UPDATE access SET reader = 201 WHERE reader = 200;
SELECT is(lines_of('FETCH ALL FROM early', 200), :'before', 'the list has the snapshot of its statement');
SELECT is(lines_of('EXECUTE search', 200), '', 'the next statement sees the change');
UPDATE access SET reader = 200 WHERE reader = 201;
COMMIT;

ALTER TABLE access ENABLE ROW LEVEL SECURITY;
CREATE POLICY low ON access USING (doc < 700);
SELECT is_right(nearest(), 200, 'by_doc \(actual rows=6', 'the list has the policies of its table');
ALTER TABLE access DISABLE ROW LEVEL SECURITY;
REVOKE ALL ON access FROM pg_monitor;
SELECT throws_ok('SELECT lines_of(nearest(), 200)', '42501', 'permission denied for table access');
GRANT ALL ON access TO pg_monitor;

-- Without a policy.
ALTER TABLE note DISABLE ROW LEVEL SECURITY;
SELECT is_right(format('SELECT id FROM unnest(ARRAY[200, 2, 300, 300, NULL, 0, 7, 200]) r, LATERAL (%s) s', nearest(condition)),
	0, 'Vector Search.*by_doc \(actual', 'rescans of ' || condition)
FROM unnest(ARRAY[
	'doc = ANY (ARRAY(SELECT doc FROM access WHERE reader = r))',
	'owner = r OR doc IN (SELECT doc FROM access WHERE reader = 200)',
	'owner < 60 AND (r = 0 OR doc IN (SELECT doc FROM access WHERE reader = r))',
	'owner = 1 OR (r <> 200 AND doc IN (SELECT doc FROM access WHERE reader = 300))',
	'owner = 1 OR EXISTS (SELECT FROM access a WHERE reader = r AND a.doc = note.doc)']) condition;
SELECT is_right(format('SELECT id FROM unnest(ARRAY[5, NULL, 6, NULL, NULL, 5]) r, LATERAL (%s) s',
	nearest('r IS NULL OR owner = r')), 0, 'by_owner \(actual', 'rescans of an optional filter');
SELECT is_right(format('SELECT id FROM unnest(ARRAY[1, 2, 1, 0, 2]) r, LATERAL (%s) s',
	nearest('r = 0 OR (r <> 1 AND owner = 5) OR (r <> 1 AND doc = 8 / (r - 1)) OR (r = 1 AND owner = me())')),
	9, 'by_owner \(actual', 'rescans with guarded keys');
SELECT is_right(nearest('doc = ANY (ARRAY(SELECT generate_series(0, 400000, 2)))'), 0, 'Strategy: graph', 'a huge list');
SELECT is_right(nearest('doc = ANY (ARRAY(SELECT i % 9 FROM generate_series(1, 100000) i))'), 0,
	'Strategy: exact over bitmap"', 'duplicates count once');
SELECT is_right(nearest('doc = ANY (my_docs()) AND (owner = 1 OR (me() = 0 AND id = ANY (my_docs())) OR id > 0)'), 200,
	'by_doc \(actual', 'a guard does not hide an equal list of another condition');
CREATE FUNCTION my_owners() RETURNS int[] STABLE RETURN ARRAY[me(), 3];
SELECT is_right(nearest('(me() = 9 OR doc = ANY (my_owners())) AND owner < ANY (my_owners())'), 9, 'by_owner \(actual',
	'nor the same array under another operator');
CREATE FUNCTION my_owner() RETURNS int STABLE LANGUAGE plpgsql AS $$ BEGIN
	ASSERT current_setting('enable_indexscan')::bool AND current_setting('enable_indexonlyscan')::bool;
	RETURN 7;
END $$;
SELECT matches(plan_of(nearest('me() = 0 OR owner = my_owner()'), 7), 'by_owner \(actual',
	'functions keep their settings while a bitmap is planned');
SELECT is(lines_of(nearest(format('NOT (%s)', :'listed')), 200), '', 'NOT IN keeps no row if the list has NULL');
CREATE INDEX covering ON note (owner) INCLUDE (id, v);
SET enable_sort = off;
SELECT is_right(nearest('id % 9 = 0'), 0, '^(?!.*covering).*Vector Search', 'an index without a condition gives no bitmap');
RESET enable_sort;
DROP INDEX covering;

-- Partitions.
CREATE TABLE part (id int, doc int, v vector(3)) PARTITION BY HASH (id);
SELECT format('CREATE TABLE part_%s PARTITION OF part FOR VALUES WITH (MODULUS 4, REMAINDER %1$s)', i)
FROM generate_series(0, 3) i \gexec
INSERT INTO part SELECT id, doc, v FROM note;
CREATE INDEX ON part (doc);
CREATE INDEX ON part USING hnsw (v vector_l2_ops);
ANALYZE part;
GRANT ALL ON part TO pg_monitor;
CREATE FUNCTION in_parts(condition text = 'true') RETURNS text RETURN replace(nearest(condition), 'note', 'part');
SELECT is_right(format('SELECT id FROM unnest(ARRAY[200, 2, 300, 300, NULL, 7, 200]) r, LATERAL (%s) s', in_parts(condition)),
	0, 'Vector Search', 'rescans of partitions, ' || condition)
FROM unnest(ARRAY[
	'doc = ANY (ARRAY(SELECT doc FROM access WHERE reader = r))',
	'r = 7 OR doc IN (SELECT doc FROM access WHERE reader = r)']) condition;
SELECT is_right(in_parts('doc = ANY (ARRAY(SELECT generate_series(0, 900000, 300)))'), 0, '^(?!.*doc_idx \(actual).*Vector Search',
	'a list that is longer than a partition is not looked up');
SELECT is_right(format('SELECT id FROM unnest(ARRAY[9, 9000, 30]) r, LATERAL (%s) s',
	in_parts('doc = ANY (ARRAY(SELECT generate_series(0, r)))')), 0, 'doc_idx \(actual', 'a bitmap serves again after a long list');
ALTER TABLE part ENABLE ROW LEVEL SECURITY;
CREATE POLICY mine ON part USING (doc IN (SELECT doc FROM access WHERE reader = (SELECT me())));
SELECT is_right(in_parts('leak(doc) > 0'), reader, 'access_1 [^\n]* loops=[12]\)', 'partitions share the list of reader ' || reader)
FROM unnest('{2, 200}'::int[]) reader;
SELECT is_right(format('SELECT id FROM generate_series(1, 3) r, LATERAL (%s) s', in_parts('id % 4 <> r')), 200,
	'on access[^\n]* loops=1\)', 'rescans keep a shared list');
BEGIN;
SELECT lines_of('SELECT 1', 200) AS one, in_parts() AS of_parts \gset
SET ROLE pg_monitor;
DECLARE unfinished CURSOR FOR :of_parts;
MOVE unfinished;
RESET ROLE;
SELECT is(lines_of(in_parts(), 300), exact_lines_of(in_parts(), 300), 'an open cursor lends its list to no other statement');
COMMIT;

-- The keys of a join.
CREATE TABLE team (doc bigint PRIMARY KEY, label text, reader int);
INSERT INTO team SELECT doc, 'd' || doc, CASE WHEN doc % 5 = 0 THEN 1 + doc / 5 % 3 ELSE 0 END FROM generate_series(1, 3000) doc;
CREATE INDEX ON team (reader);
ANALYZE team;
GRANT ALL ON team TO pg_monitor;
SET enable_sort = off; -- a join without keys would sort so few short vectors
CREATE FUNCTION joined(clauses text) RETURNS text RETURN format('SELECT id FROM note %s ORDER BY v <-> q() LIMIT 10', clauses);
SELECT is_right(joined(clauses), 1, 'Vector Search[^\n]*rows=10\M.*Filter: [^\n]*= ANY', clauses) FROM unnest(ARRAY[
	'JOIN team USING (doc) WHERE reader = me()',
	'JOIN team USING (doc) WHERE reader = me() AND team.doc <> (SELECT 0)',
	'JOIN team USING (label) WHERE reader = me()',
	'JOIN team USING (doc) WHERE team.label IN (SELECT label FROM access WHERE reader = 200)',
	'WHERE doc IN (SELECT doc FROM team WHERE reader = me())',
	'WHERE EXISTS (SELECT FROM team WHERE team.doc = note.doc AND reader = me())']) clauses;
SELECT is_right(joined(clauses), 1, '^(?!.*= ANY).*Vector Search', clauses) FROM unnest(ARRAY[
	'JOIN team USING (doc)',
	'JOIN team USING (doc) WHERE reader = me() AND reader > (random() - 2)::int',
	'LEFT JOIN access a ON a.doc = note.doc AND reader = 200',
	'LEFT JOIN LATERAL (SELECT coalesce(nullif(reader, 0), note.id % 3) r FROM team WHERE team.doc = note.doc) s ON true WHERE r = 1',
	'WHERE NOT EXISTS (SELECT FROM team WHERE team.doc = note.doc AND reader = me())']) clauses;
SELECT is_right(format('SELECT id FROM unnest(ARRAY[1, 0, 2, 7, 3]) r, LATERAL (%s) s', joined('JOIN team USING (doc) WHERE reader = r')),
	1, '= ANY', 'rescans of a join, with short and long lists');
ALTER TABLE team ENABLE ROW LEVEL SECURITY;
CREATE POLICY own ON team USING (reader = me());
SELECT is_right(joined('JOIN team USING (doc)'), 2, 'Vector Search[^\n]*rows=10\M', 'a joined table keeps its policy');
SELECT is_right(joined('JOIN team USING (doc) WHERE leak(reader) > 0'), 2, '^(?!.*= ANY)', 'a leaky condition gives no list');
CREATE VIEW my_team AS SELECT doc FROM team WHERE reader = me();
GRANT SELECT ON my_team TO pg_monitor;
REVOKE ALL ON team FROM pg_monitor;
SELECT is_right(joined('JOIN my_team USING (doc)'), 1, '= ANY', 'a joined view keeps the privileges of its owner');

-- Under a bound, only the rows that are tested earn a list.
ALTER TABLE note ENABLE ROW LEVEL SECURITY;
RESET enable_sort;
CREATE TABLE counted AS SELECT i AS doc FROM generate_series(0, 60000, 2) i;
CREATE UNIQUE INDEX ON counted (doc);
CREATE UNIQUE INDEX ON note (id);
VACUUM ANALYZE counted, note;
GRANT ALL ON counted TO pg_monitor;
CREATE FUNCTION counted_so_far() RETURNS numeric
	RETURN (SELECT sum(pg_stat_get_xact_tuples_returned(oid)) FROM pg_class WHERE relname ~ '^counted');
CREATE FUNCTION reads_few_keys(policy text, statement text) RETURNS SETOF text LANGUAGE plpgsql AS $$
DECLARE
	before numeric;
BEGIN
	EXECUTE format('ALTER POLICY mine ON note USING (%s)', policy);
	RETURN QUERY SELECT is_right(statement, 2, 'Vector Search', policy || ', ' || statement);
	before := counted_so_far();
	PERFORM lines_of(statement, 2);
	RETURN NEXT cmp_ok(counted_so_far() - before, '<', 3000.0, policy || ', ' || statement || ': keys');
END $$;
SELECT reads_few_keys(policy, 'SELECT id FROM note WHERE v <-> q() < ' || ending)
FROM unnest(ARRAY['doc IN (SELECT doc FROM counted)', 'EXISTS (SELECT FROM counted c WHERE c.doc = note.doc)']) policy,
	unnest(ARRAY['0.1 ORDER BY v <-> q()', '0.1 ORDER BY id LIMIT 5', '(SELECT 0.8) ORDER BY id LIMIT 5']) ending;
SELECT reads_few_keys('doc IN (SELECT doc FROM counted)', format('SELECT s.id FROM unnest(ARRAY[q(), q() * q()]) x, LATERAL
	(SELECT id FROM note WHERE v <-> x < (SELECT %s) ORDER BY id LIMIT 5) s', bound)) FROM unnest('{0.08, 0.8}'::float8[]) bound;
SELECT reads_few_keys('doc = ANY (ARRAY(SELECT doc FROM counted))', nearest('v <-> q() < 0.0001'));
SELECT is_right('SELECT id FROM note WHERE v <-> q() < 0.8 ORDER BY id LIMIT 5', 2, 'Vector Switch', 'a rival shares the keys of an array');
SELECT is_right(nearest('v <-> q() < 0.1'), 2, 'Vector Search', 'a list that the first row within the bound fetches');
ALTER POLICY mine ON note USING (true);
SELECT reads_few_keys('true', 'WITH allowed AS (SELECT * FROM note WHERE owner = 1 OR doc IN (SELECT doc FROM counted))
	SELECT * FROM (SELECT id FROM allowed ORDER BY v <-> q() LIMIT 5) s');

-- A join looks its keys up too. Under a policy, that would show the keys of hidden rows to the other table's conditions.
\set lookup 'SubPlan \\d+"\\)\\n(?:[^\\n]*\\n){1,3}[^\\n]*Index Cond: [^\\n]*note\\.doc'
\set odd_join 'JOIN counted USING (doc) WHERE counted.doc % 3 < 2'
SELECT is_right(joined(:'odd_join'), 2, '^(?!.*' || :'lookup' || ').*= ANY', 'no lookup under a policy');
ALTER TABLE note DISABLE ROW LEVEL SECURITY;
SELECT is_right(joined(clauses), 2, 'Vector Search[^\n]*rows=10\M.*' || :'lookup', 'lookups: ' || clauses) FROM unnest(ARRAY[
	:'odd_join', :'odd_join' || ' AND v <-> q() < 0.5', 'WHERE doc IN (SELECT doc FROM counted WHERE doc % 3 < 2)']) clauses;
SELECT reads_few_keys('true', joined(:'odd_join'));
SELECT is_right(joined(clauses), 2, '= ANY', 'a computed key: ' || clauses) FROM unnest(ARRAY[
	'WHERE doc IN (SELECT doc + 1 FROM counted WHERE doc < 300)', 'WHERE doc IN (SELECT doc + 9000 FROM counted WHERE doc < 300)',
	'JOIN counted c ON label = ''d'' || c.doc WHERE c.doc % 3 = 0']) clauses;
-- A few owners have most rows on both sides, and none of those passes. A lookup of their keys is far from the average.
CREATE TABLE crowded AS SELECT CASE WHEN i % 3 = 0 THEN 0 ELSE i END AS org, i % 3 > 0 AND i % 7 = 0 AS passes FROM generate_series(1, 30000) i;
CREATE INDEX ON crowded (org);
ALTER TABLE note ADD org int;
UPDATE note SET org = CASE WHEN id % 3 = 0 THEN 0 ELSE id END;
VACUUM ANALYZE crowded, note;
GRANT SELECT ON crowded TO pg_monitor;
CREATE FUNCTION crowded_rows_of(statement text) RETURNS bigint LANGUAGE plpgsql AS $$
DECLARE
	read CONSTANT text := $q$SELECT sum(pg_stat_get_xact_tuples_returned(oid)) FROM pg_class WHERE relname ~ '^crowded'$q$;
	before bigint;
	after bigint;
BEGIN
	EXECUTE read INTO before;
	PERFORM lines_of(statement, 2);
	EXECUTE read INTO after;
	RETURN after - before;
END $$;
SELECT cmp_ok(crowded_rows_of(joined(clauses)), '<', 70000::bigint, 'dear lookups earn the list: ' || clauses) FROM unnest(ARRAY[
	'JOIN crowded USING (org) WHERE passes', 'WHERE id = 1 OR org IN (SELECT org FROM crowded WHERE passes)']) clauses;
ALTER TABLE note ENABLE ROW LEVEL SECURITY;
SELECT is_right(format('SELECT id FROM unnest(ARRAY[2, 200, 7, 300]) r, LATERAL (SELECT id FROM note WHERE %s LIMIT 5) s',
		format('v <-> q() < (SELECT 0.8) AND (id %% 999 = 1 OR %s) ORDER BY %s', keys, sort)), 2, 'Vector Search', 'rescans: ' || keys || ', ' || sort)
FROM unnest(ARRAY['id', 'v <-> q()']) sort, unnest(ARRAY[
	'doc IN (SELECT doc FROM access WHERE reader = r)', 'doc = ANY (ARRAY(SELECT doc FROM access WHERE reader = r))']) keys;

-- No scan of an index gets two lists for one column, whatever their forms are. It would try each pair of their keys.
CREATE FUNCTION some_docs(form text, step int) RETURNS text RETURN format(form, 'SELECT doc FROM counted WHERE doc < 900 AND doc % ' || step || ' = 0');
WITH forms AS (SELECT unnest(ARRAY['doc IN (%s)', 'doc = ANY (ARRAY(%s))', '(owner = 1 OR doc IN (%s))',
	format('doc = ANY (%L)', ARRAY(SELECT generate_series(0, 900, 6)))]) AS form)
SELECT is_right(nearest(condition), 2, '^(?!.*Index Cond: [^\n]*doc = ANY[^\n]*doc = ANY).*Vector Search', 'lists ' || md5(condition))
FROM forms a, forms b, forms c, concat_ws(' AND ', some_docs(a.form, 2), some_docs(b.form, 3), some_docs(c.form, 5)) condition
WHERE c.form IN ('doc IN (%s)', a.form);

-- A list on a later column alone would read the whole index for each key.
DROP INDEX by_doc;
CREATE INDEX by_both ON note (owner, doc);
SELECT is_right(nearest(some_docs(form, 7)), 2, '^(?!.*by_both).*Vector Search', 'later column: ' || left(form, 20))
FROM unnest(ARRAY['doc IN (%s)', 'doc = ANY (ARRAY(%s))', 'doc IN (14, 28, 42)']) form;
SELECT is_right(nearest('owner = 28 AND doc IN (14, 28, 764)'), 2, 'by_(both|owner)', 'a first column keeps its bitmap');

SELECT finish();
