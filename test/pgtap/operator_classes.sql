-- operator_classes.sql: a user's operator class either works or is refused.
SELECT no_plan();

CREATE TABLE t AS SELECT '[1,2]'::vector(2) AS v, '{1:1}/9'::sparsevec(9) AS s, 'a word'::text AS body, 1::numeric(2) AS n;
CREATE FUNCTION far(vector, integer) RETURNS float8 IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN 1; END';
CREATE OPERATOR <-> (LEFTARG = vector, RIGHTARG = integer, FUNCTION = far);
CREATE OPERATOR <<->> (LEFTARG = vector, RIGHTARG = vector, FUNCTION = l2_distance);

CREATE FUNCTION indexing(method text, type text, members text) RETURNS text RETURN format(
	'CREATE OPERATOR CLASS mine FOR TYPE %s USING %s AS %s; CREATE INDEX ON t USING %2$s (%4$s mine)', type, method, members,
	(SELECT attname FROM pg_attribute WHERE attrelid = 't'::regclass AND atttypid = type::regtype));

SELECT throws_ok(indexing(method, type, members), '42P17', NULL, format('%s of %s refuses %s', method, type, members))
FROM unnest('{hnsw, ivfflat, inverted}'::text[]) method, (VALUES
	('vector', 'OPERATOR 1 <-> FOR ORDER BY float_ops, FUNCTION 1 vector_l2_squared_distance(vector, vector)'),
	('vector', 'OPERATOR 1 <-> FOR ORDER BY float_ops'),
	('vector', 'FUNCTION 1 gtsvector_compress(internal)'),
	('vector', 'FUNCTION 1 hnsw_sparsevec_l2_traits(internal)'),
	('vector', 'FUNCTION 1 inverted_sparsevec_ip_traits(internal)'),
	('numeric', 'FUNCTION 1 hnsw_vector_l2_traits(internal)'),
	('numeric', 'FUNCTION 1 inverted_text_array_traits(internal)'),
	('vector', 'OPERATOR 1 <=> FOR ORDER BY float_ops, FUNCTION 1 hnsw_vector_l2_traits(internal)'),
	('vector', 'OPERATOR 2 <-> FOR ORDER BY float_ops, FUNCTION 1 hnsw_vector_l2_traits(internal)'),
	('vector', 'OPERATOR 1 =, FUNCTION 1 hnsw_vector_l2_traits(internal)'),
	('vector', 'OPERATOR 1 <-> (vector, integer) FOR ORDER BY float_ops, FUNCTION 1 hnsw_vector_l2_traits(internal)'),
	('sparsevec', 'OPERATOR 1 <-> FOR ORDER BY float_ops, FUNCTION 1 inverted_sparsevec_ip_traits(internal)'),
	('text', 'FUNCTION 1 inverted_text_traits(internal), FUNCTION 2 gtsvector_options(internal)')
	) class (type, members);
SELECT throws_ok('ALTER OPERATOR FAMILY vector_l2_ops USING hnsw ADD OPERATOR 1 <-> (vector, integer) FOR ORDER BY float_ops',
	'42P17', 'operator public.<->(public.vector,integer) does not fit an operator class with support function public.hnsw_vector_l2_traits(pg_catalog.internal)',
	'a family refuses such an operator later, too');

SELECT lives_ok(indexing(method, type, members), format('%s of %s takes %s', method, type, members)) FROM (VALUES
	('hnsw', 'vector', 'OPERATOR 1 <<->> FOR ORDER BY float_ops, FUNCTION 1 hnsw_vector_l2_traits(internal)'),
	('ivfflat', 'vector', 'OPERATOR 1 <+> FOR ORDER BY float_ops, FUNCTION 1 hnsw_vector_l1_traits(internal)'),
	('inverted', 'text', 'OPERATOR 1 <#> (text, textquery) FOR ORDER BY float_ops, FUNCTION 1 inverted_text_traits(internal)')
	) class (method, type, members);
SET enable_seqscan = off;
SELECT is((SELECT v FROM t ORDER BY v <<->> '[0,0]' LIMIT 1), '[1,2]', 'an operator of the user finds');
SELECT is((SELECT body FROM t ORDER BY body <#> to_textquery('word', 't_body_idx') LIMIT 1), 'a word', 'and so does a class without options');

SELECT finish();
