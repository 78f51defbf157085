-- text_trials.sql: a filtered search of texts walks in trials. Wherever they end, it gives the rows of a sort.
SELECT no_plan();

DO 'BEGIN PERFORM setseed(0.4); END';
SET jit = off;
SET max_parallel_workers_per_gather = 0;
-- Each order of magnitude has as many of the words. Short texts tie often, and some have no word or are NULL.
CREATE FUNCTION words(count int) RETURNS text BEGIN ATOMIC
	SELECT string_agg('w' || floor(300 ^ random()), ' ') FROM generate_series(1, count);
END;
CREATE TABLE note WITH (autovacuum_enabled = off) AS
SELECT i AS id, floor(200 ^ random())::int AS shelf, words(floor(9 * random())::int) AS body FROM generate_series(1, 12000) i;
CREATE INDEX ON note (shelf);
CREATE INDEX ranking ON note USING inverted (body text_bm25_ops);
ANALYZE note;
UPDATE note SET body = words(4) WHERE id % 50 = 0;
DELETE FROM note WHERE id % 37 = 0;

CREATE FUNCTION one_of(VARIADIC choices text[]) RETURNS text RETURN choices[1 + floor(random() * cardinality(choices))];
CREATE TABLE drawn AS
SELECT one_of('auto', 'auto', 'lazy', 'steered') AS strategy,
	format('SELECT id, body <#> %1$s AS d FROM note WHERE %2$s AND %3$s', query,
		format(one_of('shelf = %s', 'shelf + 0 = %s', 'shelf > %s', 'id %% 60 = %s %% 60'), floor(100 ^ random())),
		format(one_of('true', 'body @@ %s', 'body <#> %s < -0.5'), query)) AS rows,
	one_of('LIMIT 3', 'LIMIT 10', 'LIMIT 10 OFFSET 30', 'LIMIT 2000') AS page
FROM (SELECT format('to_textquery(%L, ''ranking'')', format('w1 %s w%s', words(1), 10 + i % 30)) AS query FROM generate_series(1, 200) i) queries;

-- Rows that tie may come in any order, so it compares the distances, and counts the distinct rows.
CREATE FUNCTION trials_of(strategy text, rows text, page text, OUT is_right boolean, OUT searches int) LANGUAGE plpgsql AS $$
DECLARE
	summary text := 'SELECT (ds, (SELECT count(DISTINCT id) FROM unnest(ids) id))::text
		FROM (SELECT array_agg(d) AS ds, array_agg(id) AS ids FROM (SELECT * FROM (%s %s) r ORDER BY d %s) s) a';
	found text;
	sorted text;
	plan jsonb;
BEGIN
	PERFORM set_config('vecext.filter_strategy', strategy, true);
	EXECUTE format(summary, rows, '', page) INTO found;
	EXECUTE 'EXPLAIN (ANALYZE, FORMAT JSON) ' || format(summary, rows, '', page) INTO plan;
	PERFORM set_config('enable_indexscan', 'off', true);
	EXECUTE format(summary, rows, 'OFFSET 0', page) INTO sorted;
	PERFORM set_config('enable_indexscan', 'on', true);
	is_right := found = sorted;
	searches := jsonb_path_query_first(plan, 'strict $.**.Searches')::int;
END $$;
CREATE TABLE outcome AS SELECT * FROM drawn, trials_of(strategy, rows, page);
SELECT is_empty('SELECT * FROM outcome WHERE is_right IS NOT TRUE', 'each search gives the rows of a sort');
SELECT cmp_ok(count(*), '>', 4::bigint, 'some go beyond their first trial') FROM outcome WHERE strategy <> 'auto' AND searches > 1;

SELECT * FROM finish();
