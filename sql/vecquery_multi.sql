-- vecquery with multivec examples.
\pset format unaligned
\pset tuples_only on
\set VERBOSITY terse

-- Examples of one row score values of one row as vectors do.
CREATE TEMP TABLE single_rows AS
SELECT q.* FROM (SELECT '[1,0,0,2]'::vector, '{"[0,3,0,1]","[0,0,0,0]"}'::vector[], '{"[2,0,-1,0]","[1,1,1,1]"}'::vector[]) e (t, p, n),
LATERAL (VALUES
	(vecquery_best_score(p, n), vecquery_multi_best_score(ARRAY[p[1]::multivec, p[2]::multivec], ARRAY[n[1]::multivec, n[2]::multivec])),
	(vecquery_best_score('{}', n[:1]), vecquery_multi_best_score('{}', ARRAY[n[1]::multivec])),
	(vecquery_sum_scores(p[:1]), vecquery_multi_sum_scores(ARRAY[p[1]::multivec(4, half)])),
	(vecquery_discover(t, p[:1], n[:1]), vecquery_multi_discover(t::multivec, ARRAY[p[1]::multivec], ARRAY[n[1]::multivec])),
	(vecquery_discover(t, '{}', '{}'), vecquery_multi_discover(t::multivec, '{}', '{}')),
	(vecquery_context(p[:1], n[:1]), vecquery_multi_context(ARRAY[p[1]::multivec], ARRAY[n[1]::multivec])),
	(vecquery_feedback(t, p, '{0.9,0.1}', 1, 2, 3),
		vecquery_multi_feedback(t::multivec, ARRAY[p[1]::multivec, p[2]::multivec], '{0.9,0.1}', 1, 2, 3))) q (dense, multi);
SELECT multi, vecquery_send(multi::text::vecquery) = vecquery_send(multi) FROM single_rows;
SELECT count(*), bool_and(m <-> multi = v <-> dense), bool_and(m <#> multi = v <#> dense),
	bool_and(abs((m <=> multi) - (v <=> dense)) < 1e-5), bool_and(m <+> multi = v <+> dense),
	bool_and(vecquery_score(m::multivec(4, half), multi, 'l2') = vecquery_score(v, dense, 'l2'))
FROM single_rows, generate_series(1, 105) i, CAST(ARRAY[pi() + i % 2, i % 3 - 1, i % 5 - 2, i % 7]::halfvec AS vector) v, CAST(v AS multivec) m;

-- Each row of an example is matched with its nearest stored row. A row of zeros has the cosine 0.
SELECT distance, round(vecquery_score('[[3,4],[0,0]]'::multivec, 'sum_scores(positive: [[1,0],[0,5],[0,-2]]; negative: [[-2,0]])', distance)::numeric, 5)
FROM unnest('{inner_product,cosine,l2,l1}'::text[]) distance;
-- Overflows of both signs give the worst score.
SELECT '[[3e38]]'::multivec <#> 'sum_scores(positive: [[3e38],[-3e38]])'::vecquery;
-- An untyped literal is a multivec, not a vecquery.
SELECT '[[1,2]]'::multivec <#> '[[3,4]]';

SELECT 'context( positive : [ [1,2] , [3,4] ][[5,6]]; negative:[[7,8]] [[9,0]] )'::vecquery;
SELECT vecquery_send('sum_scores(positive: [[1],[-2]])');
SELECT 'best_score(positive: [[1,2]] [1,2])'::vecquery;
SELECT 'best_score(positive: {1:1}/2; negative: [[1,2]])'::vecquery;
SELECT 'best_score(positive: [[1,2]]; negative: [[1]])'::vecquery;
SELECT 'best_score(positive: [[1,2],[3]])'::vecquery;
SELECT 'best_score(positive: [[1,2])'::vecquery;
SELECT 'best_score(positive: [[NaN]])'::vecquery;
SELECT vecquery_multi_best_score('{}');
SELECT vecquery_multi_best_score('{NULL}');
SELECT vecquery_multi_best_score(array_fill('[[1]]'::multivec, '{1025}'));
SELECT '[[1]]'::multivec <#> multi FROM single_rows;
SELECT '[[1,2,3,4]]'::multivec <#> dense FROM single_rows;
SELECT '[1,2,3,4]'::vector <#> multi FROM single_rows;
SELECT '{}/4'::sparsevec <#> multi FROM single_rows;

-- The limit on the elements of all examples.
CREATE TEMP TABLE widest AS SELECT array_fill(1, '{16000}')::vector::multivec AS m;
SELECT vecquery_score(m, vecquery_multi_sum_scores(array_fill(m, '{32}')), 'inner_product') FROM widest;
SELECT vecquery_multi_sum_scores(array_fill(m, '{33}')) FROM widest;
SELECT vecquery_multi_sum_scores(array_fill(m, '{32}'), ARRAY[m]) FROM widest;
