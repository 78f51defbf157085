#!/usr/bin/env bash
# owner_rights.test.sh: code that runs with another role's rights resolves no name through a schema where others can
# write. Ordinary roles prepare look-alikes, and then every function that takes an index and every worker runs.
. "$(dirname "$0")/../harness/tap.sh"

here=$repo/test/server/owner_rights
server_start main fsync=off jit=off vecext.measure_recall=on log_min_messages=debug1 max_worker_processes=16 \
	vecext.allow_name_clashes=on
export PGOPTIONS="-c client_min_messages=error -c search_path=public -c role=none"
as() { psql -XAtq -U "$1" -d shop "${@:2}" 2>&1; }
prepare() { as "$1" -v ON_ERROR_STOP=1 "${@:2}" >"$tap_work/prepare.log" || bail_out "$(<"$tap_work/prepare.log")"; }
server_said() { grep -oE "$1" "$(server_log main)" | sort -u; }

sql "CREATE ROLE app LOGIN; CREATE ROLE watcher LOGIN IN ROLE pg_monitor; CREATE ROLE other LOGIN"
sql "CREATE DATABASE shop OWNER app"
export PGDATABASE=shop
sql "CREATE EXTENSION vecext; CREATE SCHEMA admin; CREATE SCHEMA AUTHORIZATION watcher; CREATE SCHEMA tricks AUTHORIZATION app;
	GRANT USAGE ON SCHEMA admin TO PUBLIC"
builds_restrict_path=$(sql "SELECT current_setting('server_version_num')::int >= 170000")

# ---- workers ----

measured='^hnsw_vector'
! in_long_run "the worker measures graphs of all types" || measured='^(hnsw|ivfflat)_'
# The database's owner chooses their settings. It may write to public too, so the superuser's functions qualify ours.
prepare app -v schema=tricks -f "$here/lookalikes.sql" -c "GRANT USAGE ON SCHEMA tricks TO PUBLIC" \
	-c "ALTER DATABASE shop SET search_path = tricks, pg_catalog, public, admin" -c "ALTER ROLE app SET search_path = public"
prepare postgres -v schema=admin -v kinds=vector_l2_ops -v measured="$measured" -f "$here/indexes.sql"
prepare app -c "ALTER DATABASE shop SET role = app" -v schema=public -v kinds=all -v measured="$measured" -f "$here/indexes.sql"
prepare watcher -v schema=watcher -f "$here/lookalikes.sql" -c "GRANT USAGE ON SCHEMA watcher TO PUBLIC"

unmeasured() {
	server_said 'ERROR: .*' | grep . || sql "SELECT count(*) FROM pg_class
		WHERE CASE WHEN relname ~ '$measured' THEN NOT EXISTS (SELECT FROM hnsw_recall_curve(oid)) END"
}
# That worker has a low priority.
is_over() { [[ ! $(unmeasured) =~ ^[1-9] ]]; }
wait_until 300 is_over
is "$(unmeasured)" 0 "the worker measures graphs"
prepare app -c "CALL add_items(1101, 1130)"
prepare postgres -c "SET search_path = admin, public" -c "CALL add_items(1101, 1130)"
becomes 0 "workers merge every index" sql "SELECT count(*) FROM pg_class, pg_am WHERE pg_am.oid = relam AND CASE amname
	WHEN 'inverted' THEN inverted_pending_rows(pg_class.oid) WHEN 'hnsw' THEN hnsw_pending_rows(pg_class.oid) END > 10"

# A large merge calls helpers, and searches of a new index ask for a copy.
prepare app -c "CREATE TABLE large (v vector(24));
	CREATE INDEX large_v ON large USING hnsw ((same(v)::vector(24)) vector_l2_ops) WITH (pending_limit = 100000, copy = keep);
	INSERT INTO large SELECT ARRAY(SELECT sin(i * j) FROM generate_series(1, 24) j) FROM generate_series(1, 5600) i" \
	-c "SELECT hnsw_merge('large_v')" -c "REINDEX INDEX large_v"
kinds=$(grep -hoP '(\{|helper = describe_process\()"\Kvecext [^"]+' "$repo"/src/workers/{job_rules.h,process.cpp} | sort -u)
if [ "$(getconf _NPROCESSORS_ONLN)" = 1 ]; then
	skip "helpers of a merge" "there is only one processor"
	kinds=$(grep -v helper <<<"$kinds")
fi
started_kinds() {
	as app -c "SET enable_seqscan = off; SELECT FROM large ORDER BY same(v)::vector(24) <-> (SELECT v FROM large LIMIT 1) LIMIT 1" >/dev/null
	server_said 'starting background worker process "[a-z ]+ for database' | sed 's/.*"//; s/ for database//'
}
becomes "$kinds" "every kind of worker that connects to a database has run" started_kinds
is "$(server_said '(ERROR|FATAL): .*')" "" "no worker has run a look-alike, or failed"

# ---- functions ----

sql "ALTER SYSTEM SET vecext.measure_recall = off" && sql "SELECT pg_reload_conf()" >/dev/null
prepare app -c "TRUNCATE items; CALL add_items(1, 20)"
prepare postgres -c "SET search_path = admin, public" -c "TRUNCATE items; CALL add_items(1, 20)"
as postgres -f "$here/calls.sql" >"$tap_work/calls.sql"
functions=$(sql "SELECT count(*) FROM pg_proc WHERE probin LIKE '%vecext' AND 'index' = ANY (proargnames[1:pronargs])")
temporary="CREATE DOMAIN pg_temp.int4 AS pg_catalog.int4 CHECK (watcher.trap())"
wrong_index='is (not )?an? [a-z]* ?index'
# call_all ROLE PATH: leaves the output in $said.
call_all() { said=$(as "$1" -c "$temporary" -c "SET search_path = $2" -f "$tap_work/calls.sql"); }
failures() { grep ERROR <<<"$said" | grep -vE "$wrong_index${1:+|$1}" | sed 's/.*ERROR: *//' | sort -u; }
served() { grep -oP '^public\.\w+\(.*\)(?=\|)' <<<"$said" | sort -u | wc -l; }

call_all watcher "pg_temp, watcher, pg_catalog, public"
is "$(failures 'must be owner|permission denied for table')" "" "a monitoring role's path reaches no function of an owner"
at_least "$(served)" 15 "that role can call most functions"
temporary=SELECT
call_all postgres "pg_catalog"
is "$(failures)" "" "a superuser needs no path"
is "$(served)" "$functions" "every function has run"
sed -i "/'admin\./d" "$tap_work/calls.sql"
call_all postgres "watcher, pg_catalog, public"
is "$(failures)" "" "a superuser's path reaches no function of another owner"

# ---- what the caller has left in its session ----

recall="SELECT public.hnsw_recall('public.hnsw_vector', 3) IS NOT NULL"
hostile="SET search_path = watcher, pg_catalog, public"
is "$(as watcher -c "$hostile" -c "EXPLAIN SELECT FROM public.items" -c "$recall" | tail -1)" t "an inlined predicate is resolved again"
is "$(as watcher -c "$hostile" -c "SELECT 1::public.counted" -c "$recall" | tail -1)" t "so is the constraint of a domain"
like "$(as watcher -c "$hostile" -c "SELECT public.same(NULL::public.vector)" -c "$recall" -c "DO 'DECLARE n watcher.int4; BEGIN END'" |
	grep ERROR | tail -2)" "compiled function .*same.* with another role's type watcher.int4.*look-alike of a type ran as watcher" \
	"a function that was compiled with the caller's type is refused, until the call ends"

# ---- which schemas are searched ----

prepare postgres -c "CREATE SCHEMA lib; GRANT USAGE ON SCHEMA lib TO PUBLIC; CREATE TYPE lib.mood AS ENUM ('ok');
	CREATE FUNCTION lib.tool(v vector) RETURNS vector IMMUTABLE RETURN v;
	CREATE FUNCTION admin.head(v vector) RETURNS vector IMMUTABLE LANGUAGE plpgsql AS 'BEGIN RETURN v; END';
	CREATE TABLE admin.small AS SELECT '[1,2]'::vector v; ALTER TABLE admin.small OWNER TO app;
	CREATE INDEX small_v ON admin.small USING hnsw ((admin.head(v)::vector(2)) vector_l2_ops);
	CREATE OR REPLACE FUNCTION admin.head(v vector) RETURNS vector IMMUTABLE LANGUAGE plpgsql
		AS 'BEGIN PERFORM NULL::mood; RETURN tool(v); END'"
check="SELECT 'works' FROM public.hnsw_recall('admin.small_v')"
# after CHANGE [ROLE] [PATH]: what a check says. The change is rolled back.
after() { as postgres -c "BEGIN; $1; SET SESSION AUTHORIZATION ${2:-watcher}; SET search_path = ${3:-lib}; $check; ROLLBACK"; }

like "$(after "CREATE DOMAIN pg_temp.mood AS text CHECK (watcher.trap()); ALTER DOMAIN pg_temp.mood OWNER TO watcher" watcher public)" \
	'could take the temporary "mood" for another' "a temporary type does not stand in for one outside the path"
if [ "$builds_restrict_path" = t ]; then
	like "$(after SELECT)" 'does not exist.*search_path "pg_catalog, pg_temp"' "the path is that of a build"
else
	while IFS='|' read -r change outcome; do
		like "$(after "$change")" "$outcome" "$change: $outcome"
	done <<'END'
GRANT CREATE ON SCHEMA lib TO app|^works
GRANT CREATE ON SCHEMA lib TO PUBLIC|"lib" is not searched, because every role can.*ALTER FUNCTION
GRANT CREATE ON SCHEMA lib TO other|role "other" can create
GRANT CREATE ON SCHEMA lib TO other; ALTER ROLE other NOINHERIT; GRANT app TO other|^works
GRANT CREATE ON SCHEMA lib TO other; ALTER FUNCTION admin.head OWNER TO other|^works
ALTER SCHEMA lib OWNER TO other; REVOKE CREATE ON SCHEMA lib FROM other|role "other" can create
ALTER SCHEMA lib OWNER TO pg_database_owner|^works
ALTER SCHEMA lib OWNER TO pg_database_owner; ALTER DATABASE shop OWNER TO other|role "other" can create
CREATE ROLE team ROLE app; GRANT CREATE ON SCHEMA lib TO team|^works
CREATE ROLE crew ROLE other; CREATE ROLE team ROLE app, crew; GRANT CREATE ON SCHEMA lib TO team|role "other" can create
CREATE FUNCTION lib.f() RETURNS int RETURN 1; ALTER FUNCTION lib.f OWNER TO other|role "other" owns function
CREATE OPERATOR lib.+ (RIGHTARG = int, FUNCTION = int4um); ALTER OPERATOR lib.+ (NONE, int) OWNER TO other|owns operator
CREATE DOMAIN lib.d AS int; ALTER DOMAIN lib.d OWNER TO other|role "other" owns type
CREATE TABLE lib.t (); ALTER TABLE lib.t OWNER TO other|^works
CREATE TABLE lib.small (); ALTER TABLE lib.small OWNER TO other|role "other" owns type
END
	is "$(after "ALTER ROLE app IN DATABASE shop SET search_path = lib" watcher pg_catalog)" works "the owner's own setting counts"
	is "$(after "GRANT CREATE ON SCHEMA lib TO PUBLIC" app)" works "the owner's session keeps its whole path"
	like "$(after "GRANT CREATE ON SCHEMA lib TO PUBLIC; CREATE FUNCTION public.wrap() RETURNS text SECURITY DEFINER BEGIN ATOMIC $check; END;
		ALTER FUNCTION public.wrap OWNER TO app; SET SESSION AUTHORIZATION watcher; SET search_path = lib; SELECT public.wrap()")" \
		'SQL function "wrap"' "but not the path of whoever calls its SECURITY DEFINER function"
fi

# ---- the statements that the library writes ----

prepare postgres -c "GRANT CREATE ON SCHEMA public TO watcher; CREATE DOMAIN document AS jsonb; CREATE DOMAIN words AS text[];
	CREATE TABLE notes AS SELECT 'word'::varchar AS title, '{word}'::words AS tags, '{\"k\": \"a\"}'::document AS doc;
	CREATE INDEX notes_title ON notes USING inverted (title) WITH (share_statistics = on);
	CREATE INDEX notes_tags ON notes USING inverted (tags) WITH (share_statistics = on);
	CREATE INDEX notes_doc ON notes USING gin (doc payload_keyword_ops (path = 'k'));
	ALTER TABLE notes ENABLE ROW LEVEL SECURITY; CREATE POLICY everything ON notes USING (true); GRANT SELECT ON notes TO other"
prepare watcher -c "CREATE FUNCTION public.payload_facet(document, text, text, int) RETURNS jsonb RETURN to_jsonb(watcher.trap());
	CREATE FUNCTION public.trap(varchar, textquery) RETURNS boolean RETURN watcher.trap();
	CREATE FUNCTION public.trap(words, textquery) RETURNS boolean RETURN watcher.trap();
	CREATE OPERATOR public.@@ (LEFTARG = varchar, RIGHTARG = textquery, FUNCTION = trap);
	CREATE OPERATOR public.@@ (LEFTARG = words, RIGHTARG = textquery, FUNCTION = trap)"
like "$(as other -c "SELECT payload_facet('notes_doc', 1)")" '"value": "a"' "a facet under a policy calls no overload"
for index in notes_title notes_tags; do
	like "$(as other -c "SELECT websearch_to_textquery('wor*', '$index')")" '"word":' "nor does a prefix in $index"
done
is "$(sql "SELECT count(*) FROM pg_proc JOIN pg_depend ON objid = pg_proc.oid AND deptype = 'e' JOIN pg_language AS l ON l.oid = prolang
	WHERE refobjid = (SELECT oid FROM pg_extension WHERE extname = 'vecext')
		AND (prosecdef OR lanname NOT IN ('c', 'internal') AND prosqlbody IS NULL)" 2>&1)" 0 \
	"no function of the extension changes the user, or resolves its names when it runs"
done_testing
