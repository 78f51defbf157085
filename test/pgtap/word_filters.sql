-- word_filters.sql: a search of vectors lists the matches of @@ by an inverted index, also if that is not sure of them.
SELECT no_plan();

DO 'BEGIN PERFORM setseed(0.5); END';
SET jit = off;
SET max_parallel_workers_per_gather = 0;
SET hnsw.debug_build_copy = on;
CREATE FUNCTION q() RETURNS vector IMMUTABLE RETURN array_fill(0.5, '{8}')::vector;
CREATE FUNCTION word() RETURNS text RETURN 'w' || floor(60 ^ random());
CREATE FUNCTION any_of(VARIADIC choices text[]) RETURNS text RETURN choices[1 + floor(random() * cardinality(choices))];
CREATE VIEW drawn AS SELECT i AS id, i % 50 AS shelf, concat_ws(' ', word(), word(), word(), word()) AS body,
	ARRAY(SELECT random() FROM generate_series(1, 8) WHERE i >= 0)::vector(8) AS v FROM generate_series(1, 12000) i;
CREATE TABLE note WITH (autovacuum_enabled = off) AS SELECT * FROM drawn WHERE id <= 11800;
CREATE INDEX ON note (shelf);
CREATE INDEX words ON note USING inverted (body text_bm25_ops (parameters = '{"tokenizer_version": 3, "phrase_matching": false}'));
CREATE INDEX ON note USING hnsw (v vector_l2_ops) WITH (m = 8, ef_construction = 16);
INSERT INTO note SELECT * FROM drawn WHERE id > 11800;
ANALYZE note;
CREATE TABLE unindexed AS SELECT * FROM note;

CREATE FUNCTION typed() RETURNS textquery
	RETURN websearch_to_textquery(format(any_of('%s', '"%s %s"', '"%s %s"', '%s -%s', NULL), word(), word()), 'words');
SET plan_cache_mode = force_generic_plan;
CREATE FUNCTION wrong_searches(searches int) RETURNS SETOF text LANGUAGE plpgsql AS $$
DECLARE
	statement text;
	arguments text;
	got int[];
	sorted int[];
BEGIN
	SET LOCAL vecext.filter_strategy = 'exact';
	FOR i IN 1..searches LOOP
		statement := format('SELECT ARRAY(SELECT id FROM %%s WHERE %s ORDER BY v <-> q() LIMIT %s)',
			any_of('body @@ $1', 'body @@ $1 AND body @@ $2', 'body @@ $1 AND shelf < 9', '(body @@ $1 OR shelf = 3)',
				'(body @@ $1 OR body @@ $2) AND shelf > 40', 'body @@ ANY (ARRAY[$1, $2])', 'body @@ ANY ((ARRAY[$1])[2:])'),
			any_of('1', '10', '300'));
		arguments := format('(%L, %L)', typed(), typed());
		PERFORM set_config('work_mem', any_of('64kB', '4MB'), true);
		EXECUTE 'PREPARE found (textquery, textquery) AS ' || format(statement, 'note');
		EXECUTE 'PREPARE sorted (textquery, textquery) AS ' || format(statement, 'unindexed');
		EXECUTE 'EXECUTE found' || arguments INTO got;
		EXECUTE 'EXECUTE sorted' || arguments INTO sorted;
		DEALLOCATE found;
		DEALLOCATE sorted;
		RETURN QUERY SELECT statement || arguments WHERE got <> sorted;
	END LOOP;
END $$;
SELECT is_empty('SELECT wrong_searches(60)', 'drawn filters give the rows of a sort');

CREATE FUNCTION listed(sought text) RETURNS numeric LANGUAGE plpgsql AS $$
DECLARE
	plan jsonb;
BEGIN
	EXECUTE format('EXPLAIN (ANALYZE, TIMING OFF, FORMAT JSON) EXECUTE nearest (%L)', sought) INTO plan;
	RETURN jsonb_path_query_first(plan, 'strict $.** ? (@."Index Name" == "words")."Actual Rows"');
END $$;
RESET vecext.filter_strategy;
PREPARE nearest (text) AS SELECT id FROM note WHERE body @@ websearch_to_textquery($1, 'words') ORDER BY v <-> q() LIMIT 3;
SELECT is(listed('w1'), 0.0, 'a generic plan does not list a frequent word');
SELECT is(listed('w59'), (SELECT count(*) FROM unindexed WHERE body ~ 'w59')::numeric, 'it lists a rare one');

SELECT * FROM finish();
