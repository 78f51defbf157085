-- columns.sql: the result columns of every function and view of the extensions.
SELECT concat_ws(' ', pg_describe_object(tableoid, oid, 0), pg_get_function_result(oid), ARRAY(
	SELECT name || ' ' || type::regtype FROM unnest(proargnames, proallargtypes, proargmodes) AS a (name, type, mode)
	WHERE mode IN ('o', 'b', 't')))
FROM pg_proc WHERE oid >= 16384
UNION ALL
SELECT concat_ws(' ', pg_describe_object(tableoid, oid, 0), ARRAY(
	SELECT attname || ' ' || format_type(atttypid, atttypmod) FROM pg_attribute WHERE attrelid = c.oid AND attnum > 0 ORDER BY attnum))
FROM pg_class AS c WHERE oid >= 16384;
