-- cases.sql: random queries of every syntax. Each plan must give the rows and scores of a plain scan.
SET check_function_bodies = off;

CREATE FUNCTION pick(VARIADIC choices anyarray) RETURNS anyelement LANGUAGE sql AS 'SELECT $1[1 + floor(random() * cardinality($1))]';
-- The odd words form three pairs, each with one key.
CREATE FUNCTION word() RETURNS text LANGUAGE sql RETURN CASE
	WHEN random() < 0.01 THEN repeat('x', 130) || pick('a'::text, 'b') || repeat('x', 130)
	WHEN random() < 0.05 THEN pick('hthtdr'::text, 'imoigt', 'mnlimg', 'euirmc')
	ELSE 'wo' || translate(floor(power(3000, random() ^ 2))::text, '0123456789', 'abcdefghij') END;
CREATE FUNCTION sentence() RETURNS text LANGUAGE sql RETURN CASE WHEN random() > 0.03 THEN
	array_to_string(ARRAY(SELECT word() FROM generate_series(1, CASE WHEN random() < 0.002 THEN 1200 ELSE (random() * 10)::int END)), ' ') END;

CREATE TABLE docs (id serial, tenant int, title text, body text, parts text[], sparse sparsevec) PARTITION BY LIST (tenant);
CREATE TABLE few PARTITION OF docs FOR VALUES IN (0, 1);
CREATE TABLE most PARTITION OF docs DEFAULT;
CREATE PROCEDURE add_docs(n int) LANGUAGE sql BEGIN ATOMIC
	INSERT INTO docs (tenant, title, body, parts, sparse)
	SELECT i % 20, sentence(), sentence(), ARRAY(SELECT sentence() FROM generate_series(1, i % 4)), bm25_document(sentence())
	FROM generate_series(1, n) i;
END;

CREATE FUNCTION item() RETURNS text LANGUAGE sql RETURN pick(''::text, '', '', '-') ||
	pick(word(), word(), left(word(), pick(3, 4, 5, 64, 131)) || '*', format('"%s %s"', word(), pick(word(), word() || ' ' || word())));
CREATE FUNCTION typed() RETURNS text LANGUAGE sql RETURN
	item() || array_to_string(ARRAY(SELECT pick(' '::text, ' ', ' OR ') || item() FROM generate_series(1, pick(0, 1, 1, 2, 4))), '');

-- What a query means with all_words, in plain SQL over a text with a space at each end.
CREATE FUNCTION meaning(typed text) RETURNS text LANGUAGE sql RETURN 'true' || (
	SELECT string_agg(format('%s padded %s LIKE %L', CASE WHEN m[1] IS NULL THEN ') AND (' ELSE ' OR' END, replace(m[2], '-', 'NOT'),
		'% ' || replace(trim(m[3], '"'), '*', '%') || ' %'), '')
	FROM regexp_matches(typed, '(OR )?(-?)("[^"]*"|[a-z*]+)', 'g') m);

CREATE PROCEDURE compare_with_meaning(queries int) LANGUAGE plpgsql AS $$
DECLARE
	words text; wrong bigint;
BEGIN
	FOR i IN 1..queries LOOP
		words := typed();
		EXECUTE format($q$SELECT count(*) FROM docs, concat(' ', body, ' ') padded WHERE (body @@ $1) <> (body <> '' AND (%s))$q$, meaning(words))
			INTO wrong USING websearch_to_textquery(words, 'docs_body', all_words => true);
		ASSERT wrong = 0, format('%s rows are wrong for %s', wrong, words);
	END LOOP;
END $$;

CREATE FUNCTION operand(index regclass) RETURNS text LANGUAGE sql AS $$
	SELECT CASE WHEN index::text = 'docs_sparse' THEN format('%L::sparsevec', bm25_query(word() || ' ' || word()))
		WHEN random() < 0.05 THEN format($q$plain_textquery(%L, '{"tokenizer": "prefix"}')$q$, left(word(), 4))
		ELSE format('%L::textquery', websearch_to_textquery(typed(), index, random() < 0.5, random() < 0.2)) END $$;

CREATE FUNCTION answer(statement text, plan text) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
	result text;
BEGIN
	PERFORM set_config('enable_seqscan', (plan = 'scan')::text, true), set_config('enable_bitmapscan', (plan IN ('bitmap', 'node'))::text, true),
		set_config('enable_indexscan', (plan IN ('index', 'node'))::text, true), set_config('vecext.enable_filtered_scan', (plan = 'node')::text, true);
	EXECUTE format('SELECT ARRAY(SELECT s FROM (%s) s)::text', statement) INTO result;
	RETURN result;
END $$;

-- Returns the percentage of the plans that have used the index and found a row. It writes nothing, so a standby can run it.
CREATE FUNCTION compare(searches int) RETURNS int LANGUAGE plpgsql AS $$
DECLARE
	index regclass; leaf regclass; value text; query text; test text; statement text; plan text; truth text; scans bigint; telling int := 0;
BEGIN
	FOR i IN 1..searches LOOP
		SELECT indexrelid, pg_get_indexdef(indexrelid, 1, false) INTO index, value FROM pg_index JOIN pg_class ON oid = indexrelid
			WHERE indrelid = 'docs'::regclass AND relname <> 'docs_tenant' ORDER BY random() LIMIT 1;
		SELECT relid INTO leaf FROM pg_partition_tree(index) WHERE relid::text LIKE 'most%';
		query := operand(index);
		test := value || CASE value WHEN 'sparse' THEN ' && ' ELSE ' @@ ' END;
		statement := format(pick('SELECT id FROM %1$s WHERE %2$s ORDER BY id'::text, 'SELECT id, %3$s FROM %1$s WHERE %2$s ORDER BY 2, 1 LIMIT %4$s',
				'SELECT -(%3$s) FROM %1$s WHERE %2$s ORDER BY 1 DESC LIMIT %4$s', 'SELECT count(*) FROM %1$s WHERE %2$s HAVING count(*) > 0'),
			pick('docs'::text, 'most'),
			test || query || pick(''::text, '', ' AND tenant < 5', ' OR tenant = 3', ' AND ' || test || operand(index), ' OR body @@ ' || operand('docs_body')),
			value || ' <#> ' || pick(query, query, query, operand(index)), pick(1, 10, 100, 100000));
		truth := answer(statement, 'scan');
		FOREACH plan IN ARRAY '{bitmap,index,node}'::text[] LOOP
			scans := pg_stat_get_xact_numscans(leaf);
			ASSERT answer(statement, plan) = truth, format('%s: %s', plan, statement);
			telling := telling + (pg_stat_get_xact_numscans(leaf) > scans AND truth <> '{}')::int;
		END LOOP;
	END LOOP;
	RETURN 100 * telling / (3 * searches);
END $$;

CREATE FUNCTION leaves() RETURNS SETOF regclass LANGUAGE sql AS $$
	SELECT c.oid FROM pg_class c JOIN pg_am a ON a.oid = relam WHERE amname = 'inverted' AND relkind = 'i' $$;
