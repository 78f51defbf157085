-- multivec.sql: the pool of values for functions.sql.
CREATE EXTENSION vecext;

-- Codes hold -1, 0 and 1 without error, so comparing all codes gives the exact order. Some values are
-- NULL, and some need several pending pages.
CREATE TABLE pool (seed int PRIMARY KEY, v multivec);
INSERT INTO pool SELECT seed, CASE WHEN seed % 50 <> 0 THEN
	ARRAY(SELECT ARRAY(SELECT abs(hashint4(seed * 100000 + r * 10 + i)) % 3 - 1 FROM generate_series(1, 10) i)
		FROM generate_series(0, CASE WHEN seed % 250 = 7 THEN 1000 ELSE seed % 13 END) r)::multivec END
FROM generate_series(0, 499) seed;
