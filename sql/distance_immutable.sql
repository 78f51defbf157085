-- No setting that an ordinary user may change moves a bit of a distance.
BEGIN;
CREATE TABLE pairs AS SELECT array_agg(sin(i * e))::vector AS a, array_agg(cos(i + e))::vector AS b
FROM generate_series(1, 200) i, generate_series(1, i) e GROUP BY i;
CREATE VIEW measured AS SELECT ARRAY[a <-> b, a <#> b, a <=> b, a <+> b, vector_norm(a),
	a::halfvec <-> b::halfvec, a::halfvec <#> b::halfvec, a::halfvec <=> b::halfvec, a::halfvec <+> b::halfvec,
	a::sparsevec <=> b::sparsevec] AS distances FROM pairs;
CREATE TABLE stored AS TABLE measured;
SET LOCAL ROLE pg_read_all_data;
SET LOCAL vecext.simd = portable;
SHOW vecext.simd;
SELECT count(*) AS equal FROM measured JOIN stored USING (distances);
SET LOCAL vecext.distance_simd = portable;
ROLLBACK;

-- A superuser can pin the set. This sum is 0 only without fused multiplication.
SET vecext.distance_simd = portable;
SHOW vecext.distance_simd;
SELECT inner_product((4097 || zeros || 4097 || zeros)::vector, (4097 || zeros || -4097 || zeros)::vector)
FROM array_fill(0, ARRAY[95]) zeros;
