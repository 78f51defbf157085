-- workload.sql: seeded data for every type and distance, and the view `recalls`. It runs
-- unchanged on pgvector, which is where the figures of pgvector.txt come from.
SET jit = off;
SET max_parallel_maintenance_workers = 0;
SELECT setseed(0.25) AS seeded \gset

CREATE FUNCTION noise(dims int) RETURNS vector LANGUAGE sql
	AS 'SELECT array_agg(random() - random())::vector FROM generate_series(1, dims)';

-- Ids up to 0 are queries. Embeddings are sums of words, so they lie in a subspace.
CREATE VIEW ids AS SELECT generate_series(-59, 3000) AS id;
CREATE TABLE words AS SELECT noise(256) AS word FROM generate_series(1, 48);
CREATE TABLE embedded AS SELECT id,
	l2_normalize((SELECT sum(word) FROM words WHERE random() < 0.3 + 0 * id) + noise(256)) AS v FROM ids;
-- Queries with a common offset from the rows, as texts have from images.
CREATE TABLE apart AS SELECT id, CASE WHEN id > 0 THEN v ELSE v + (SELECT l2_normalize(noise(256))) END AS v FROM embedded;
CREATE TABLE short AS SELECT id, noise(20) AS v FROM ids;
CREATE TABLE medium AS SELECT id, noise(48) AS v FROM ids;
CREATE TABLE signs AS SELECT id, binary_quantize(noise(64)) AS v FROM ids;
CREATE TABLE scattered AS SELECT id,
	ARRAY(SELECT greatest(random() - 0.8, 0 * id) FROM generate_series(1, 80))::vector AS v FROM ids;

CREATE TABLE cases AS SELECT concat_ws('_', data, type, metric) AS name, * FROM (VALUES
	('embedded', 'vector', 256, '{l2,ip,cosine,l1}'::text[]), ('apart', 'vector', 256, '{l2,cosine}'),
	('medium', 'halfvec', 48, '{l2,ip,cosine}'), ('short', 'halfvec', 20, '{l2,l1}'),
	('signs', 'bit', 64, '{hamming,jaccard}'), ('scattered', 'sparsevec', 80, '{l2,ip,cosine,l1}')
) sets (data, type, dims, metrics) JOIN (VALUES
	('l2', '<->'), ('ip', '<#>'), ('cosine', '<=>'), ('l1', '<+>'), ('hamming', '<~>'), ('jaccard', '<%>')
) distances (metric, operator) ON metric = ANY (metrics);

SELECT format($$
	CREATE TABLE %1$s AS SELECT v::%3$s(%4$s) FROM %2$s WHERE id > 0;
	CREATE TABLE %1$s_queries AS SELECT q, ARRAY(SELECT v %6$s q FROM %1$s ORDER BY 1 LIMIT 100) AS exact
		FROM (SELECT v::%3$s(%4$s) AS q FROM %2$s WHERE id <= 0 OFFSET 0) queries;
	CREATE INDEX ON %1$s USING hnsw (v %3$s_%5$s_ops);
	ANALYZE %1$s$$, name, data, type, dims, metric, operator) FROM cases \gexec

-- By distance, so that ties count.
CREATE FUNCTION recall(c cases, k int) RETURNS numeric LANGUAGE plpgsql SET enable_seqscan = off SET jit = off AS $$
DECLARE
	hits numeric;
BEGIN
	EXECUTE format('SELECT avg((SELECT count(*) FROM (SELECT v %2$s q AS d FROM %1$s ORDER BY 1 LIMIT %3$s) found
		WHERE d <= exact[%3$s])) FROM %1$s_queries', c.name, c.operator, k) INTO hits;
	RETURN round(hits / k, 3);
END $$;
CREATE VIEW recalls AS SELECT name, k, recall(cases, k) FROM cases, unnest('{10,40}'::int[]) k ORDER BY name, k;
