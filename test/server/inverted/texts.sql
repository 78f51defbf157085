-- texts.sql: the pool of values for functions.sql. They are arrays, so that rows have several entries.
CREATE EXTENSION vecext;
CREATE DOMAIN texts AS text[];

-- Low words are frequent. Some values are NULL or empty, and some texts need several pending pages.
CREATE TABLE pool (seed int PRIMARY KEY, v text[]);
INSERT INTO pool SELECT seed, CASE WHEN seed % 50 <> 0 THEN
	ARRAY(SELECT (SELECT string_agg('w' || abs(hashint4(seed * 40000 + e * 4000 + i)) % (3 * i), ' ')
			FROM generate_series(1, CASE WHEN seed % 250 = 7 THEN 2500 ELSE (seed + e) % 23 END) i)
		FROM generate_series(1, seed % 4) e) END
FROM generate_series(0, 499) seed;

-- functions.sql takes a value of the pool as its query.
CREATE FUNCTION query_of(text[]) RETURNS textquery IMMUTABLE LANGUAGE sql
	RETURN (SELECT textquery_corpus(t, plain_textquery(coalesce($1[1], ''))) FROM unnest($1 || '{w1}') t);
