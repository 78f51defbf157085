-- cases.sql: random searches, each run with the index and by a sequential scan. They write nothing.

CREATE FUNCTION by_scan(statement text, OUT result text) LANGUAGE plpgsql
	SET enable_indexscan = off SET enable_bitmapscan = off AS 'BEGIN EXECUTE statement INTO result; END';
CREATE FUNCTION by_index(statement text, OUT result text) LANGUAGE plpgsql
	SET enable_seqscan = off SET enable_sort = off AS 'BEGIN EXECUTE statement INTO result; END';

CREATE FUNCTION random_filter() RETURNS text LANGUAGE plpgsql AS $$
BEGIN
	RETURN format(one_of('true', 'true', 'true', 'tenant = %s', 'tenant < %s', 'price < %s', 'price %% 200 = %s',
		'tags @> ARRAY[%s %% 10]', 'id < 5 * %s', 'tenant < %s AND price < 30', '(tenant = %s OR tags && ARRAY[3])',
		'v IS NOT NULL', '(v IS NULL OR price < %s)', 'tenant < %s AND random() < 2'), below(105));
END $$;

-- A bound is often the distance of a row, or that of all rows without a common element.
CREATE FUNCTION random_bound(kind text, distance text) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
	falls boolean := random() < 0.5;
	form text := format(CASE WHEN falls THEN one_of('-%s', '1 - %s', '%s * -3') ELSE one_of('%s', '%s', '%s / 7') END, distance);
	bound text := one_of('0', '0', '0', '1', '1', '-1', '0.5', 'NaN', 'Infinity', '-Infinity');
BEGIN
	IF random() < 0.6 THEN
		bound := by_scan(format('SELECT %s FROM %I ORDER BY %s OFFSET %s LIMIT 1', form, kind, distance, below(one_of(20, 450))));
	END IF;
	RETURN format('%s %s%s %L::float8', form, CASE WHEN falls THEN '>' ELSE '<' END, one_of('', '='), coalesce(bound, '0'));
END $$;

-- Rows that tie may come in any order unless the id decides. So the summary has the sort keys, the
-- number of distinct rows, and whether each row passes and has the distance that came with it.
CREATE FUNCTION random_search(kind text, operator text, plain boolean) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
	vector sparsevec := random_vector(kind, one_of(3, 8, 40));
	query text := format(CASE WHEN vector IS NULL OR random() < 0.2 THEN '(SELECT %L::sparsevec)' ELSE '%L::sparsevec' END, vector);
	distance text := format('(v %s %s)', operator, query);
	condition text := random_filter();
	by_id boolean := NOT plain AND random() < 0.5;
	falls boolean := NOT plain AND random() < 0.2;
	sign text := CASE WHEN falls THEN one_of('-', '1 - ') ELSE '' END;
	direction text := CASE WHEN falls THEN one_of('DESC', 'DESC NULLS LAST') WHEN NOT plain AND random() < 0.1 THEN 'NULLS FIRST' END;
BEGIN
	IF vector IS NOT NULL AND random() < 0.3 THEN
		condition := condition || ' AND v && ' || one_of(query, query, quote_literal(coalesce(random_vector(kind, 3), vector)));
	END IF;
	IF vector IS NOT NULL AND random() < 0.3 THEN
		condition := condition || ' AND ' || random_bound(kind, distance);
	END IF;
	RETURN format('SELECT (array_agg(key), %s, bool_and(key::text IS NOT DISTINCT FROM (%s)::text AND (%s) IS TRUE))
		FROM (SELECT %2$s AS key, * FROM %4$I WHERE %3$s ORDER BY 1 %5$s %6$s LIMIT %7$s OFFSET %8$s) found',
		CASE WHEN by_id THEN 'array_agg(id)' ELSE 'cardinality(distinct_ids(array_agg(id)))' END, sign || distance, condition, kind,
		direction, CASE WHEN by_id THEN ', id' END, one_of(1, 1, 2, 5, 10, 10, 30, 100, 300, 1000000), one_of(0, 0, 0, 7));
END $$;

CREATE FUNCTION distinct_ids(ids integer[]) RETURNS integer[] LANGUAGE plpgsql AS
	'BEGIN RETURN ARRAY(SELECT DISTINCT unnest(ids)); END';

-- Raises an error at the first difference. Returns a row for each case: for every tenth its strategies.
CREATE FUNCTION run_cases(kind text, count integer) RETURNS SETOF text LANGUAGE plpgsql AS $$
DECLARE
	operator text;
	index regclass;
	plain boolean;
	statement text;
	scans bigint;
	expected text;
	actual text;
BEGIN
	FOR i IN 1 .. count LOOP
		operator := one_of('<#>', '<=>');
		index := kind || CASE operator WHEN '<#>' THEN '_ip' ELSE '_cosine' END;
		plain := random() < 0.2;
		PERFORM set_config('vecext.enable_filtered_scan', (NOT plain)::text, true),
			set_config('work_mem', one_of('64kB', '4MB'), true),
			set_config('vecext.filter_strategy', one_of('auto', 'auto', 'auto', 'lazy', 'lazy', 'steered', 'steered', 'exact'), true);
		statement := random_search(kind, operator, plain);
		scans := pg_stat_get_xact_numscans(index);
		expected := by_scan(statement);
		ASSERT pg_stat_get_xact_numscans(index) = scans, 'the reference used the index: ' || statement;
		actual := by_index(statement);
		ASSERT pg_stat_get_xact_numscans(index) = scans + 1, 'the index was not used: ' || statement;
		ASSERT actual = expected, format(E'%s\nplain scan: %s, strategy: %s\nexpected %s\nactual   %s', statement, plain,
			current_setting('vecext.filter_strategy'), left(expected, 1000), left(actual, 1000));
		RETURN NEXT CASE WHEN i % 10 = 0 THEN
			jsonb_path_query_first(by_index('EXPLAIN (ANALYZE, TIMING OFF, FORMAT JSON) ' || statement)::jsonb,
				'strict $.** ? (exists (@.Index)).Strategy') #>> '{}' END;
	END LOOP;
END $$;
