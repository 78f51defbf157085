-- multivec: text, binary, modifiers, casts, order, distances and pooling.
\pset format unaligned
\pset tuples_only on
\set VERBOSITY terse

-- text
SELECT '[[1,2],[3,4.5]]'::multivec, E' [ [ 1 , -0 ] ,\r\n\t[1e-3,+2] ] '::multivec, '[[7]]'::multivec;
SELECT '[]'::multivec;
SELECT '[[]]'::multivec;
SELECT '[1,2]'::multivec;
SELECT '[[1,2],[3]]'::multivec;
SELECT '[[1,2],]'::multivec;
SELECT '[[1,2]'::multivec;
SELECT '[[1,2]] x'::multivec;
SELECT '[[1,NaN]]'::multivec;
SELECT '[[1],[-Infinity]]'::multivec;
SELECT '[[1e39]]'::multivec;

-- modifiers
CREATE TABLE kinds (plain multivec, single multivec(2), half multivec(2, HALF));
SELECT format_type(atttypid, atttypmod), attstorage FROM pg_attribute WHERE attrelid = 'kinds'::regclass AND attnum > 0;
INSERT INTO kinds SELECT v, v, v FROM (VALUES ('[[0.1,2],[3,4]]'::multivec), ('[[0.1,2]]'::multivec(2, half)), (NULL)) t (v);
SELECT *, pg_column_size(single), pg_column_size(half) FROM kinds;
INSERT INTO kinds (single) VALUES ('[[1,2,3]]');
INSERT INTO kinds (half) VALUES ('[[1,65520]]');
SELECT '[[1,65520]]'::multivec(2, half);
SELECT NULL::multivec(0);
SELECT NULL::multivec(16001);
SELECT NULL::multivec(2, double);
SELECT NULL::multivec(2, half, 3);
SELECT NULL::multivec(half);

-- limits
CREATE FUNCTION ones(rows int, dimensions int) RETURNS text LANGUAGE sql
	RETURN translate(array_fill(1, ARRAY[rows, dimensions])::text, '{}', '[]');
CREATE TABLE largest AS SELECT ones(1023, 1025)::multivec AS v UNION ALL SELECT ones(1048575, 1)::multivec
	UNION ALL SELECT ones(1, 16000)::multivec;
SELECT multivec_rows(v), multivec_dims(v), v::text = ones(multivec_rows(v), multivec_dims(v)),
	max_sim(v, ones(2, multivec_dims(v))::multivec), max_sim(ones(2, multivec_dims(v))::multivec, v) FROM largest;
SELECT ones(1024, 1024)::multivec;
SELECT ones(1048576, 1)::multivec;
SELECT ones(1, 16001)::multivec;
SELECT array_fill(1::real, ARRAY[1024, 1024])::multivec;
SET statement_timeout = '200ms';
SELECT v <-> v FROM largest WHERE multivec_dims(v) = 1;
RESET statement_timeout;

-- binary
SELECT multivec_send('[[1,2],[3,4]]'), multivec_send('[[1,2]]'::multivec(2, half));
CREATE FUNCTION receive(message bytea, type text) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
	file oid := lo_from_bytea(0, '\x5047434f50590aff0d0a0000000000000000000001'::bytea || int4send(length(message)) || message || '\xffff');
	result text;
BEGIN
	PERFORM lo_export(file, 'vecext_multivec_binary'), lo_unlink(file);
	EXECUTE format('CREATE TEMP TABLE received (v %s)', type);
	COPY received FROM 'vecext_multivec_binary' (FORMAT binary);
	SELECT v::text || ' in ' || pg_column_size(v) INTO result FROM received;
	DROP TABLE received;
	RETURN result;
END $$;
SELECT receive(multivec_send(single), 'multivec(2, half)'), receive(multivec_send(half), 'multivec(2)'),
	receive(multivec_send(half), 'multivec') FROM kinds WHERE plain IS NOT NULL;
SELECT receive('\x00000001000100003f800000', 'multivec(2)');
SELECT receive('\x0000000000010000', 'multivec');
SELECT receive('\xffffffff00010000', 'multivec');
SELECT receive('\x00000001ffff0000', 'multivec');
SELECT receive('\x7fffffff3e800000', 'multivec');
SELECT receive('\x00000001000100023f800000', 'multivec');
SELECT receive('\x00000002000100003f800000', 'multivec');
SELECT receive('\x00000001000100003f80000000', 'multivec');
SELECT receive('\x00000001000100007fc00000', 'multivec');
SELECT receive('\x00000001000100017c00', 'multivec');

-- casts
SELECT '[1,2]'::vector::multivec, '[1,2]'::halfvec::multivec(2), ARRAY['[1,2]', '[3,4]']::vector[]::multivec,
	ARRAY['[1,2]', '[3,4]']::halfvec[]::multivec, '{{1,2},{3,4}}'::real[]::multivec, '{{0.1}}'::float8[]::multivec(1, half);
SELECT ARRAY[[1, 2], [3, 4]]::multivec, ARRAY[[0.5], [1.5]]::multivec;
SELECT plain::vector[], plain::halfvec[], half::real[] FROM kinds;
INSERT INTO kinds (single) SELECT array_agg(ARRAY[i, -i]::vector) FROM generate_series(1, 3) i RETURNING single;
SELECT ARRAY['[1,2]', '[3]']::vector[]::multivec;
SELECT ARRAY['[1,2]', NULL]::vector[]::multivec;
SELECT '{}'::vector[]::multivec;
SELECT '{1,2}'::real[]::multivec;
SELECT '{{1e39}}'::float8[]::multivec;
SELECT '{{NaN}}'::real[]::multivec;
SELECT '[1,2]'::vector::multivec(3);
SELECT '[[1e5]]'::multivec::halfvec[];

-- order
SELECT DISTINCT v FROM (VALUES ('[[2]]'::multivec), ('[[1],[1]]'), ('[[0,0]]'), ('[[-1]]'), ('[[2]]'::multivec(1, half))) t (v) ORDER BY v;
SELECT a < b, a <= b, a = b, a <> b, a >= b, a > b
	FROM (VALUES ('[[1],[2]]'::multivec, '[[1],[3]]'::multivec), ('[[0]]', '[[-0]]')) t (a, b);

-- distances
SELECT max_sim(s, q), s <#> q, s <=> q, s <-> q, s <+> q
	FROM (VALUES ('[[1,0],[0,2]]'::multivec, '[[4,0],[0,6],[0,2]]'::multivec), ('[[4,0],[0,6],[0,2]]', '[[1,0],[0,2]]'),
		('[[0,0]]', '[[3,4]]'), ('[[3,4]]', '[[0,0]]'), ('[[-3,0]]', '[[1,0]]'), (NULL, '[[1]]'), ('[[1]]', NULL)) t (s, q);
SELECT '[[1e-40,0]]'::multivec <=> '[[3e38,0]]', '[[3e38]]'::multivec <#> '[[3e38]]';
SELECT '[[1,2]]'::multivec <#> '[[1,2,3]]';

-- Each operator equals its definition over vectors, for both kinds of elements and changing queries.
SELECT setseed(0.5);
CREATE TABLE samples AS SELECT dimensions, ARRAY(SELECT ARRAY(SELECT random() - 0.5 + 0 * r
		FROM generate_series(1, dimensions)) FROM generate_series(1, rows) r)::multivec AS v
	FROM unnest('{1,3,128}'::int[]) dimensions, unnest('{1,15,17,70}'::int[]) rows;
INSERT INTO samples SELECT dimensions, v::halfvec[]::multivec FROM samples;
SELECT count(*), bool_and(abs((s.v <#> q.v) - d.ip) < 1e-4 AND abs((s.v <=> q.v) - d.cosine) < 1e-4
		AND abs((s.v <-> q.v) - d.l2) < 1e-4 AND abs((s.v <+> q.v) - d.l1) < 1e-2)
	FROM samples s JOIN samples q USING (dimensions), LATERAL (
		SELECT sum(ip) ip, sum(cosine) cosine, sqrt(sum(l2 ^ 2)) l2, sum(l1) l1 FROM (
			SELECT min(a <#> b) ip, min(a <=> b) cosine, min(a <-> b) l2, min(a <+> b) l1
			FROM unnest(s.v::vector[]) a, unnest(q.v::vector[]) WITH ORDINALITY t (b, row) GROUP BY row) best) d;

-- vecext.simd changes no distance.
CREATE TABLE distances AS SELECT s.v <#> q.v AS ip, s.v <=> q.v AS cosine FROM samples s JOIN samples q USING (dimensions);
SET vecext.simd = portable;
SELECT count(*) FROM (SELECT s.v <#> q.v, s.v <=> q.v FROM samples s JOIN samples q USING (dimensions) EXCEPT TABLE distances) t;
RESET vecext.simd;

-- pooling
SELECT rows, multivec_pool('[[10,0],[0,1],[12,0],[0,-1],[50,50]]', rows) FROM generate_series(1, 6) rows;
SELECT pg_column_size(multivec_pool('[[1],[1],[1]]'::multivec(1, half), 2)), multivec_pool('[[3e38],[-3e38],[3e38]]', 2);
SELECT multivec_pool('[[1]]', 0);
SELECT multivec_pool(ones(16385, 1)::multivec, 10);

DROP TABLE kinds, largest, samples, distances;
DROP FUNCTION ones, receive;
