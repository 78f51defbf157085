-- grant.sql: gives every function, type, relation and schema of the extensions privileges that are not its initial ones.
DO $$
DECLARE
	object text;
BEGIN
	FOR object IN
		SELECT CASE classid WHEN 'pg_proc'::regclass THEN 'ROUTINE' WHEN 'pg_class'::regclass THEN 'TABLE'
			WHEN 'pg_foreign_data_wrapper'::regclass THEN 'FOREIGN DATA WRAPPER' ELSE type END || ' ' || identity
		FROM pg_depend, pg_identify_object(classid, objid, 0)
		WHERE deptype = 'e' AND objid >= 16384 AND identity !~ '\[\]$'
			AND classid = ANY ('{pg_proc, pg_type, pg_class, pg_namespace, pg_foreign_data_wrapper}'::regclass[])
	LOOP
		EXECUTE format('REVOKE ALL ON %s FROM PUBLIC; GRANT ALL ON %1$s TO reader WITH GRANT OPTION', object);
	END LOOP;
END $$;

-- An object that an update creates again would get these.
ALTER DEFAULT PRIVILEGES GRANT ALL ON FUNCTIONS TO newcomer;
ALTER DEFAULT PRIVILEGES GRANT ALL ON TYPES TO newcomer;
ALTER DEFAULT PRIVILEGES GRANT ALL ON TABLES TO newcomer;
