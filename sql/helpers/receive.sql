-- receive.sql: puts `message` into a binary COPY file and reads it as a value of `type`.
\set ECHO none
CREATE FUNCTION receive(type text, message bytea) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
	file oid := lo_from_bytea(0, '\x5047434f50590aff0d0a0000000000000000000001'::bytea || int4send(length(message)) || message || '\xffff');
	value text;
BEGIN
	PERFORM lo_export(file, 'vecext_message');
	PERFORM lo_unlink(file);
	EXECUTE format('CREATE TEMP TABLE received (v %s)', type);
	COPY received FROM 'vecext_message' (FORMAT binary);
	SELECT v::text INTO value FROM received;
	DROP TABLE received;
	RETURN value;
EXCEPTION WHEN OTHERS THEN
	RETURN SQLSTATE || ': ' || SQLERRM;
END
$$;
\set ECHO all
