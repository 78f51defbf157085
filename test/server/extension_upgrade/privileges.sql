-- privileges.sql: the privileges of every object of the extensions, with the roles that it depends on.
SELECT concat_ws(' ', pg_describe_object(catalog, id, 0), acl, ARRAY(
	SELECT refobjid::regrole FROM pg_shdepend JOIN pg_database AS d ON d.oid = dbid
	WHERE (datname, classid, objid) = (current_database(), catalog, id) ORDER BY 1))
FROM (
	SELECT tableoid, oid, proacl FROM pg_proc
	UNION ALL SELECT tableoid, oid, typacl FROM pg_type
	UNION ALL SELECT tableoid, oid, relacl FROM pg_class
	UNION ALL SELECT tableoid, oid, nspacl FROM pg_namespace
	UNION ALL SELECT tableoid, oid, fdwacl FROM pg_foreign_data_wrapper) AS object (catalog, id, acl)
WHERE id >= 16384;
