-- 80_payload.sql: what 0.2.0 changes in payload filters and their indexes.

DO $$
DECLARE
	outdated regclass;
BEGIN
	IF NOT EXISTS (SELECT FROM pg_catalog.pg_amop WHERE amopopr = '@~@(jsonb, jsonb)'::regoperator::oid AND amopstrategy = 3::smallint) THEN
		RETURN;
	END IF;

	-- As "equal", @~@ made the planner take one filter for implied by another.
	ALTER OPERATOR FAMILY payload_implication USING btree DROP OPERATOR 3 (jsonb, jsonb);
	ALTER OPERATOR FAMILY payload_implication USING btree ADD OPERATOR 1 @~@ (jsonb, jsonb);

	-- Partial indexes and expression indexes store results of functions that were corrected
	-- (src/filter/payload_outdated.h).
	FOR outdated IN
		SELECT DISTINCT c.oid
		FROM pg_catalog.pg_depend d JOIN pg_catalog.pg_class c ON d.classid = 'pg_class'::regclass::oid AND d.objid = c.oid
		WHERE c.relkind = 'i' AND NOT pg_catalog.pg_is_other_temp_schema(c.relnamespace) AND (d.refclassid, d.refobjid) IN (
			SELECT 'pg_operator'::regclass::oid, pg_catalog.unnest(ARRAY['~@(jsonb, jsonb)', '@~@(jsonb, jsonb)']::regoperator[]::oid[])
			UNION ALL
			SELECT 'pg_proc'::regclass::oid, pg_catalog.unnest(ARRAY['payload_match(jsonb, jsonb, jsonb)', 'payload_satisfies(jsonb, jsonb)',
				'payload_test(jsonb, text, text, jsonb, jsonb)', 'payload_datetimes(jsonb, text)']::regprocedure[]::oid[]))
	LOOP
		EXECUTE pg_catalog.format('REINDEX INDEX %s', outdated);
	END LOOP;
END $$;
