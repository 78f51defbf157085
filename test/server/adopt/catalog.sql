-- catalog.sql: what neither a dump nor definitions.sql shows: dependencies, owners, grants and invalid indexes.
SELECT DISTINCT concat_ws(' ', object, deptype, pg_describe_object(refclassid, refobjid, refobjsubid))
FROM pg_depend, pg_describe_object(classid, objid, objsubid) AS object
WHERE objid >= 16384 AND coalesce(object, '') !~ 'pg_toast|pg_temp';
SELECT concat_ws(' ', pg_describe_object(classid, objid, objsubid), deptype, refobjid::regrole)
FROM pg_shdepend JOIN pg_database AS d ON d.oid = dbid WHERE datname = current_database();
SELECT concat_ws(' ', oid::regprocedure, proowner::regrole, proacl) FROM pg_proc
WHERE oid >= 16384 AND NOT pg_is_other_temp_schema(pronamespace);
SELECT concat_ws(' ', indexrelid::regclass, 'is invalid') FROM pg_index WHERE NOT indisvalid;
SELECT concat_ws(' ', oid::regclass, 'is a partition') FROM pg_class WHERE relispartition;
SELECT concat_ws(' ', extname, extversion, extrelocatable) FROM pg_extension;
