-- tables.sql: random sparse vectors of four kinds, and a table of each kind.
--
--   positive  like the output of a model: no NULL, no empty vector, no negative value
--   mixed     also those, and small integers that tie or cancel out; 2^32 dimensions
--   extreme   also values whose products and norms overflow or underflow
--   large     like mixed, with more rows than one region of a segment holds
CREATE EXTENSION vecext;

CREATE FUNCTION below(n bigint) RETURNS bigint LANGUAGE sql AS 'SELECT floor(random() * n)::bigint';
CREATE FUNCTION one_of(VARIADIC choices anycompatiblearray) RETURNS anycompatible LANGUAGE plpgsql AS
	'BEGIN RETURN choices[1 + below(cardinality(choices))]; END';

-- A few terms are frequent, and most are rare. The most frequent one has the last index.
CREATE FUNCTION random_vector(kind text, most integer) RETURNS sparsevec LANGUAGE plpgsql AS $$
DECLARE
	plain boolean := kind = 'positive';
	dimensions bigint := CASE WHEN plain THEN 1000 ELSE 4294967296 END;
	ties boolean := random() < 0.4;
	negative float8 := CASE WHEN plain THEN 0 ELSE one_of(0, 0.3, 1) END;
	scale float8 := CASE kind WHEN 'extreme' THEN one_of(1, 1, 1, 1e-40, 1e-23, 1e-12, 1e19, 1e37) ELSE 1 END;
	terms bigint[] := '{}';
	elements text[] := '{}';
	term bigint;
BEGIN
	IF NOT plain AND random() < 0.02 THEN
		RETURN NULL;
	END IF;
	FOR i IN 1 .. below(most) + plain::integer LOOP
		term := dimensions - floor(random() ^ 4 * 1000)::bigint * (dimensions / 1000);
		CONTINUE WHEN term = ANY (terms);
		terms := terms || term;
		elements := elements || (term || ':' || (scale * CASE WHEN random() < negative THEN -1 ELSE 1 END
			* CASE WHEN ties THEN 1 + below(2) ELSE 0.001 + 3 * random() ^ 2 END)::real);
	END LOOP;
	RETURN '{' || array_to_string(elements, ',') || '}/' || dimensions;
END $$;

CREATE FUNCTION add_rows(kind text, count integer) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
	EXECUTE format('INSERT INTO %I (tenant, tags, price, v)
		SELECT below(100), ARRAY[below(10), below(10)], below(100), random_vector($1, 12) FROM generate_series(1, $2)', kind)
	USING kind, count;
END $$;

CREATE FUNCTION create_table(kind text, count integer) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
	EXECUTE format('CREATE TABLE %I (id serial, tenant integer, tags integer[], price integer, v sparsevec)
		WITH (fillfactor = 90)', kind);
	PERFORM add_rows(kind, count);
	EXECUTE format('CREATE INDEX ON %1$s (tenant); CREATE INDEX ON %1$s USING gin (tags);
		CREATE INDEX ON %1$s USING brin (id) WITH (pages_per_range = 1);
		CREATE INDEX %1$s_ip ON %1$s USING inverted (v);
		CREATE INDEX %1$s_cosine ON %1$s USING inverted (v sparsevec_cosine_ops); ANALYZE %1$s', kind);
END $$;

-- Leaves several segments, pending rows, HOT chains, and deleted and aborted rows.
CREATE FUNCTION churn(kind text) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
	count integer;
BEGIN
	FOREACH count IN ARRAY ARRAY[40, 8, 25] LOOP
		PERFORM inverted_merge(kind || '_ip'), inverted_merge(kind || '_cosine');
		PERFORM add_rows(kind, count);
		EXECUTE format('UPDATE %1$I SET v = random_vector(%1$L, 12) WHERE random() < %2$s / 500.0;
			UPDATE %1$I SET price = below(100) WHERE random() < %2$s / 500.0;
			DELETE FROM %1$I WHERE random() < %2$s / 500.0', kind, count);
		BEGIN
			PERFORM add_rows(kind, 5);
			RAISE 'undo';
		EXCEPTION WHEN raise_exception THEN
		END;
	END LOOP;
END $$;
