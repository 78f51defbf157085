-- vector.sql: the pool of values for functions.sql.
CREATE EXTENSION vecext;

-- Some vectors are NULL or zero, and some are too long for a code.
CREATE TABLE pool (seed int PRIMARY KEY, v vector(200));
INSERT INTO pool SELECT seed, CASE WHEN seed % 50 <> 0 THEN
	ARRAY(SELECT (hashint4(seed * 1000 + i) % 100 + hashint4(seed % 7 * 1000 - i) % 100)
			* CASE seed % 250 WHEN 7 THEN 1e14 WHEN 8 THEN 0 ELSE 1 END
		FROM generate_series(1, 200) i)::vector END
FROM generate_series(0, 499) seed;
