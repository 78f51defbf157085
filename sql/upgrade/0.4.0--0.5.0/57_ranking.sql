-- rrf_score makes room for an application's own (src/guards/README.md). Views and indexes keep the old function,
-- which gets a new name. The new forms get its owner and its privileges.
DO $$
DECLARE
	script_path pg_catalog.text := pg_catalog.current_setting('search_path');
	released pg_catalog.oid := 'rrf_score(bigint, double precision, double precision)'::pg_catalog.regprocedure;
	forms pg_catalog.oid[];
	namesake pg_catalog.regprocedure;
BEGIN
	IF EXISTS (SELECT FROM pg_catalog.pg_proc
		WHERE proname OPERATOR(pg_catalog.=) 'vecext_rrf_score' AND probin OPERATOR(pg_catalog.=) 'MODULE_PATHNAME') THEN
		RETURN;
	END IF;

	ALTER FUNCTION rrf_score(bigint, double precision, double precision) RENAME TO vecext_rrf_score;

	CREATE DOMAIN vecext_rank AS bigint;
	COMMENT ON DOMAIN vecext_rank IS 'a parameter type that lets an application''s own function take a call';
	CREATE DOMAIN vecext_number AS double precision;
	COMMENT ON DOMAIN vecext_number IS 'a parameter type that lets an application''s own function take a call';

	CREATE FUNCTION rrf_score(rank vecext_rank, k vecext_number DEFAULT 2, weight double precision DEFAULT 1)
		RETURNS double precision LANGUAGE sql IMMUTABLE PARALLEL SAFE
		RETURN vecext_rrf_score(rank::bigint, k::double precision, weight);

	COMMENT ON FUNCTION rrf_score(vecext_rank, vecext_number, double precision)
		IS 'vecext_rrf_score, unless another rrf_score accepts the call';

	CREATE FUNCTION rrf_score(rank bigint, k double precision, weight double precision)
		RETURNS double precision LANGUAGE sql IMMUTABLE PARALLEL SAFE
		RETURN vecext_rrf_score(rank, k, weight);

	COMMENT ON FUNCTION rrf_score(bigint, double precision, double precision)
		IS 'vecext_rrf_score with all its arguments';

	forms := ARRAY['rrf_score(bigint, double precision, double precision)',
		'rrf_score(vecext_rank, vecext_number, double precision)']::pg_catalog.regprocedure[];
	SET LOCAL search_path = pg_catalog, pg_temp;
	UPDATE pg_proc SET (proowner, proacl) = (SELECT proowner, proacl FROM pg_proc WHERE oid = released) WHERE oid = ANY (forms);
	DELETE FROM pg_shdepend USING pg_database AS d
	WHERE (dbid, datname, classid) = (d.oid, current_database(), 'pg_proc'::regclass) AND objid = ANY (forms);
	INSERT INTO pg_shdepend SELECT dbid, classid, unnest(forms), objsubid, refclassid, refobjid, deptype
	FROM pg_shdepend JOIN pg_database AS d ON d.oid = dbid
	WHERE (datname, classid, objid) = (current_database(), 'pg_proc'::regclass, released);
	FOR namesake IN SELECT oid FROM pg_proc WHERE proname = 'rrf_score' AND oid <> ALL (forms) LOOP
		RAISE WARNING 'function % now gets the calls that it accepts, even those that used to get vecext''s', namesake
			USING HINT = 'Write vecext_rrf_score where you mean vecext''s function. Views and indexes keep theirs.';
	END LOOP;
	PERFORM set_config('search_path', script_path, true);
END $$;
