-- sparsevec with 4,294,967,296 dimensions, and the operator &&.
\pset format unaligned
\pset tuples_only on
\set VERBOSITY terse
\set a '''{4294967296:4,2147483649:-3}/4294967296''::sparsevec'
\set b '''{2147483648:12,4294967296:5}/4294967296''::sparsevec'

SELECT :a, :b, '{}/4294967296'::sparsevec;
SELECT '{0:1}/4294967296'::sparsevec;
SELECT '{4294967297:1}/4294967296'::sparsevec;
SELECT '{4294967297:1}/5'::sparsevec;
SELECT '{4294967296:1,4294967296:2}/4294967296'::sparsevec;
SELECT '{}/4294967295'::sparsevec;
SELECT '{}/4294967297'::sparsevec;
SELECT '{}/42949672960'::sparsevec;

SELECT :a <#> :b, :a <+> :b, :a <-> :b = sqrt(154), round((:a <=> :b) * 65), l2_norm(:a), l2_normalize(:a);
SELECT :a <#> '{}/5';
SELECT :a && :b, :a && '{1:1}/4294967296', :a && '{}/4294967296';
-- Products that cancel out are common elements too.
SELECT v && q, inner_product(v, q) FROM (VALUES ('{1:1,2:1}/2'::sparsevec, '{1:1,2:-1}/2'::sparsevec)) t (v, q);
SELECT :a && '{}/5';

SELECT DISTINCT v FROM (VALUES (:a), (:b), (:a), ('{}/4294967296'), ('{}/1000000000'), ('{1:1}/1'),
	('{4294967296:1}/4294967296'), ('{4294967296:-1}/4294967296')) t (v) ORDER BY v;

SELECT :a::sparsevec(5);
SELECT :a::vector;
SELECT :a::halfvec;

-- hnsw needs declared dimensions.
CREATE TEMP TABLE wide (any_size sparsevec, five sparsevec(5));
INSERT INTO wide VALUES (:a, '{1:1}/5');
CREATE INDEX ON wide USING hnsw (any_size sparsevec_ip_ops);
CREATE INDEX ON wide USING hnsw (five sparsevec_ip_ops);
SET enable_seqscan = off;
SELECT five FROM wide ORDER BY five <#> :a LIMIT 1;
