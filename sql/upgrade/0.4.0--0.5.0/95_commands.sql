-- Guards against clashes of names, and against a DROP that destroys collections (src/guards/README.md).

DO $$
BEGIN
	IF EXISTS (SELECT FROM pg_catalog.pg_proc
		WHERE proname OPERATOR(pg_catalog.=) 'vecext_guard_command' AND probin OPERATOR(pg_catalog.=) 'MODULE_PATHNAME') THEN
		RETURN;
	END IF;

	CREATE FUNCTION vecext_guard_command() RETURNS event_trigger
		AS 'MODULE_PATHNAME', 'vecext_retired_handler' LANGUAGE C;

	CREATE EVENT TRIGGER vecext_command_start ON ddl_command_start
		WHEN TAG IN ('DROP SCHEMA', 'DROP EXTENSION', 'DROP OWNED', 'DROP FUNCTION', 'DROP PROCEDURE', 'DROP ROUTINE',
			'GRANT', 'REVOKE', 'COMMENT')
		EXECUTE FUNCTION vecext_guard_command();

	CREATE EVENT TRIGGER vecext_command_end ON ddl_command_end
		WHEN TAG IN ('CREATE FUNCTION', 'CREATE PROCEDURE', 'CREATE AGGREGATE', 'CREATE OPERATOR', 'CREATE TYPE', 'CREATE DOMAIN',
			'ALTER FUNCTION', 'ALTER PROCEDURE', 'ALTER ROUTINE', 'ALTER AGGREGATE', 'ALTER OPERATOR', 'ALTER TYPE', 'ALTER DOMAIN')
		EXECUTE FUNCTION vecext_guard_command();

	-- Test fixtures and restores often set session_replication_role.
	ALTER EVENT TRIGGER vecext_command_start ENABLE ALWAYS;
	ALTER EVENT TRIGGER vecext_command_end ENABLE ALWAYS;

	CREATE FUNCTION vecext_check_names() RETURNS void
		AS 'MODULE_PATHNAME' LANGUAGE C VOLATILE;

	COMMENT ON FUNCTION vecext_check_names() IS 'warns of objects whose uses could go to those of vecext';

	-- REASSIGN OWNED cannot give an event trigger to an ordinary role, so they go to the superuser of initdb.
	-- So does their function, whose owner could otherwise replace it and have every superuser run it.
	EXECUTE pg_catalog.concat('ALTER FUNCTION vecext_guard_command() OWNER TO ', 10::pg_catalog.regrole);
	EXECUTE pg_catalog.concat('ALTER EVENT TRIGGER vecext_command_start OWNER TO ', 10::pg_catalog.regrole);
	EXECUTE pg_catalog.concat('ALTER EVENT TRIGGER vecext_command_end OWNER TO ', 10::pg_catalog.regrole);
	PERFORM vecext_check_names();
END $$;
