-- vecquery with sparse examples.
\pset format unaligned
\pset tuples_only on
\set VERBOSITY terse

CREATE TEMP TABLE twins AS
SELECT q.* FROM (SELECT '[1,0,0,2]'::vector, '{"[0,3,0,1]","[0,0,0,0]"}'::vector[], '{"[2,0,-1,0]","[1,1,1,1]"}'::vector[]) e (t, p, n),
LATERAL (VALUES
	(vecquery_best_score(p, n), vecquery_sparse_best_score(p, n)),
	(vecquery_best_score('{}', n), vecquery_sparse_best_score('{}', n)),
	(vecquery_sum_scores(p), vecquery_sparse_sum_scores(p)),
	(vecquery_discover(t, p, n), vecquery_sparse_discover(t, p, n)),
	(vecquery_discover(t, '{}', '{}'), vecquery_sparse_discover(t, '{}', '{}')),
	(vecquery_context(p, n), vecquery_sparse_context(p, n)),
	(vecquery_feedback(t, p, '{0.9,0.1}', 1, 2, 3), vecquery_sparse_feedback(t, p, '{0.9,0.1}', 1, 2, 3))) q (dense, sparse);
SELECT sparse, vecquery_send(sparse::text::vecquery) = vecquery_send(sparse) FROM twins;

-- Scores are those of the same vectors in dense form.
SELECT count(*), bool_and(s <-> sparse = v <-> dense), bool_and(s <#> sparse = v <#> dense),
	bool_and(s <=> sparse = v <=> dense), bool_and(s <+> sparse = v <+> dense),
	bool_and(vecquery_score(s, sparse, 'inner_product') = vecquery_score(v, dense, 'inner_product'))
FROM twins, generate_series(0, 209) i, CAST(ARRAY[i % 2, i % 3 - 1, i % 5 - 2, i % 7] AS vector) v, CAST(v AS sparsevec) s;
SELECT '{4294967296:2}/4294967296'::sparsevec <#> 'sum_scores(positive: { 4294967296 : 3 } / 4294967296 {}/4294967296 )'::vecquery;

SELECT 'best_score(positive: {1:1}/2 [1,2])'::vecquery;
SELECT 'best_score(positive: [1,2]; negative: {1:1}/2)'::vecquery;
SELECT 'best_score(positive: {1:1}/2; negative: {}/4294967296)'::vecquery;
SELECT 'best_score(positive: {1:1})'::vecquery;
SELECT 'best_score(positive: {1:1}/2'::vecquery;
SELECT vecquery_sparse_best_score('{}');
SELECT vecquery_sparse_best_score('{NULL}');
SELECT vecquery_sparse_best_score(array_fill('{}/1'::sparsevec, '{1025}'));
SELECT '{}/5'::sparsevec <#> sparse FROM twins;
SELECT '{}/4'::sparsevec <#> dense FROM twins;
SELECT '[1,2,3,4]'::vector <#> sparse FROM twins;

-- An index of dense vectors refuses them, and one of sparse vectors is not used.
CREATE TEMP TABLE indexed AS SELECT ARRAY[i, 1]::vector(2) AS v, ARRAY[i, 1]::sparsevec(2) AS s FROM generate_series(1, 9) i;
CREATE INDEX ON indexed USING hnsw (v vector_ip_ops);
CREATE INDEX ON indexed USING hnsw (s sparsevec_ip_ops);
SET enable_seqscan = off;
SET jit = off;
SELECT v FROM indexed ORDER BY v <#> 'sum_scores(positive: {1:1}/2)'::vecquery LIMIT 1;
SELECT s FROM indexed ORDER BY s <#> 'sum_scores(positive: {1:1}/2)'::vecquery LIMIT 1;
