-- sparsevec.sql: the pool of values for functions.sql.
CREATE EXTENSION vecext;

-- Low keys are frequent. Some vectors are NULL or empty, and some need several pending pages.
CREATE TABLE pool (seed int PRIMARY KEY, v sparsevec);
INSERT INTO pool SELECT seed, CASE WHEN seed % 50 <> 0 THEN
	(SELECT '{' || coalesce(string_agg(i * 40 - abs(hashint4(seed * 4000 + i)) % (1 + i % 40)
			|| ':' || abs(hashint4(seed + i * 4000)) % 100 - 10.5, ','), '') || '}/1000000'
	FROM generate_series(1, CASE WHEN seed % 250 = 7 THEN 2500 ELSE seed % 41 END) i)::sparsevec END
FROM generate_series(0, 499) seed;
