-- The aggregate sparsevec_corpus_idf.
\pset format unaligned
\pset tuples_only on

-- N is 2, without the empty vector and NULL: ln(1.2), -2 ln(2) and ln(6).
SELECT sparsevec_corpus_idf(v, '{1:1,2:-2,3:1}/3') FROM unnest(ARRAY['{1:5}/3', '{1:1,2:-1}/3', '{}/3', NULL]::sparsevec[]) v;
SELECT sparsevec_corpus_idf(NULL, '{4294967296:1}/4294967296'), sparsevec_corpus_idf('{1:1}/3', '{}/3');
SELECT sparsevec_corpus_idf('{1:1}/3', NULL) IS NULL, sparsevec_corpus_idf('{1:1}/3', '{1:1}/3') FILTER (WHERE false) IS NULL;
SELECT sparsevec_corpus_idf('{1:1}/3', '{1:1e-45,2:1}/3');
SELECT sparsevec_corpus_idf('{1:1}/3', '{2:3e38}/3');
SELECT sparsevec_corpus_idf('{1:1}/3', '{1:1}/4');
SELECT sparsevec_corpus_idf('{1:1}/1', ARRAY[i]::sparsevec) FROM generate_series(1, 2) i;
SELECT sparsevec_corpus_idf('{1:1}/1', '{1:1}/1') OVER (ORDER BY i) FROM generate_series(1, 2) i;

-- Parallel workers agree with counts in SQL.
CREATE TABLE corpus AS SELECT i % 3 AS tenant, dense, dense::sparsevec AS v
	FROM generate_series(1, 2000) i, LATERAL (SELECT array_agg((i % j < i % 5)::int ORDER BY j) FROM generate_series(1, 60) j) d (dense);
SET parallel_setup_cost = 0;
SET parallel_tuple_cost = 0;
SET min_parallel_table_scan_size = 0;
EXPLAIN (COSTS OFF) SELECT sparsevec_corpus_idf(v, '{2:1,17:1,60:1}/60') FROM corpus WHERE tenant = 1;
SELECT sparsevec_corpus_idf(v, '{2:1,17:1,60:1}/60') FROM corpus WHERE tenant = 1;
SELECT j, ln((count(*) + 1) / (sum(dense[j]) + 0.5))::real FROM corpus, unnest(ARRAY[2, 17, 60]) j
	WHERE tenant = 1 AND 1 = ANY (dense) GROUP BY j ORDER BY j;
SELECT sparsevec_corpus_idf(v, '{2:1}/60') IS NULL FROM corpus WHERE tenant = 7;
DROP TABLE corpus;
