#!/usr/bin/env bash
# name_clashes.test.sh: an application's own functions, operators and types work as they do without the extension,
# or get an error with advice. They never lose a call to the extension's objects of the same name.
. "$(dirname "$0")/../harness/tap.sh"

server_start main jit=off
sql "CREATE ROLE app LOGIN CREATEDB; CREATE ROLE reader"
export PGUSER=app
quietly() { sql "SET client_min_messages = warning; $1"; }
# new_database NAME: the application's schema is public, and the extension's may be another.
new_database() {
	createdb "$1"
	export PGDATABASE=$1
	sql "CREATE SCHEMA extensions; ALTER DATABASE $1 SET search_path = public, extensions"
}

# ---- rrf_score and max_sim ----

released_calls="SELECT rrf_score(1), rrf_score(1::bigint, 61), rrf_score(rank => 2, k => 1.5), rrf_score(1, weight => 2),
	rrf_score(1, 2, 4), rrf_score(1::bigint, 2::float8, 4::float8), rrf_score(NULL), rrf_score('3', '2')"
released_objects="CREATE TABLE ranks AS SELECT 1::bigint AS rank; CREATE INDEX ON ranks (rrf_score(rank));
	CREATE VIEW ours AS SELECT rrf_score(rank) AS a, rrf_score(rank, 4) AS b, rrf_score(rank, weight => 4) AS c FROM ranks"
new_database released
sql "CREATE EXTENSION vecext VERSION '0.4.0'; $released_objects"
expected=$(sql "$released_calls")
is "$(sql "ALTER EXTENSION vecext UPDATE; $released_calls")" "$expected" "the released calls of rrf_score give the same numbers"
like "$(sql "SET enable_seqscan = off; EXPLAIN SELECT FROM ranks WHERE rrf_score(rank) = 0.5")" 'Index Cond' "and still use an older index"

number=0
while IFS='|' read -r parameters call; do
	own="CREATE FUNCTION rrf_score($parameters) RETURNS numeric LANGUAGE sql RETURN round(1.0 / (\$1 + \$2), 5)"
	query="SELECT rrf_score($call) FROM (SELECT rank() OVER ()) AS r"
	for schema in public extensions; do
		for version in 0.4.0 new; do
			case=own$((number += 1)) name="rrf_score($parameters), extension $version in $schema"
			new_database "$case"
			if [ $version = new ]; then
				sql "CREATE EXTENSION vector SCHEMA $schema; $released_objects; $own"
			else
				like "$(sql "CREATE EXTENSION vecext VERSION '$version' SCHEMA $schema; $released_objects; $own;
					ALTER EXTENSION vecext UPDATE" 2>&1)" '^WARNING: .*now gets the calls' "the update warns of $name"
			fi
			# Each command has a new session, which has not loaded the library.
			is "$(sql "$query"; sql "CREATE VIEW theirs AS $query; TABLE theirs")" $'0.02439\n0.02439' "$name gets its call"
			new_database "${case}_restored"
			is "$(pg_dump "$case" | grep -v '^CREATE SCHEMA' | psql -Xq -v ON_ERROR_STOP=1 2>&1 >/dev/null
				sql "TABLE theirs; TABLE ours; SELECT rrf_score(1::bigint, weight => 4), vecext_rrf_score(1)")" \
				$'0.02439\n0.5|0.25|0.8\n0.8|0.5' "its dump restores, and the extension's function works beside it"
		done
	done
done <<'END'
place bigint, damping int DEFAULT 40|rank
bigint, bigint|rank, 40
END
like "$(sql "SELECT rrf_score(1, 40)" 2>&1)" 'not unique.*HINT: .*explicit type casts' "a call that fits both equally asks for a cast"

# The extension's function would get rrf_score(rank, $1).
own="CREATE FUNCTION rrf_score(numeric, int DEFAULT 40) RETURNS numeric RETURN round(1.0 / (\$1 + \$2), 5)"
like "$(sql "$own" 2>&1)" 'ERROR: .*clashes.*HINT: +Give yours another name' "rrf_score(numeric, int) is refused"
new_database older
like "$(sql "CREATE EXTENSION vecext VERSION '0.4.0'; $own; ALTER EXTENSION vecext UPDATE" 2>&1)" 'WARNING: .*clashes' "an update warns of it"
like "$(sql "SELECT rrf_score(rank() OVER ())" 2>&1)" 'not unique.*HINT: .*explicit type casts' "its call no longer gives another number"

new_database commands
sql "CREATE EXTENSION vector; $released_objects"
# A later event trigger overwrites the memory of ours, which the changed commands must not use.
PGUSER=postgres sql "CREATE FUNCTION scribble() RETURNS event_trigger LANGUAGE plpgsql AS 'BEGIN PERFORM repeat(''x'', 500); END';
	CREATE EVENT TRIGGER write_over ON ddl_command_start EXECUTE FUNCTION scribble()"
ok "DROP IF EXISTS skips a name that only the extension has" quietly "DROP FUNCTION IF EXISTS rrf_score, max_sim"
privileges() {
	sql "SELECT string_agg(oid::regprocedure::text, ' ' ORDER BY oid::regprocedure::text COLLATE \"C\") FROM pg_proc
		WHERE proname ~ 'rrf_score$|^max_sim$' AND proacl::text ~ 'reader='"
}
for name in rrf_score "rrf_score(bigint, float8, float8)"; do
	PGUSER=postgres sql "GRANT EXECUTE ON FUNCTION $name TO reader"
	like "$(privileges)" '^rrf_score.bigint.* rrf_score.vecext_rank.* vecext_rrf_score' "a grant on $name covers all its forms"
	PGUSER=postgres sql "REVOKE EXECUTE ON FUNCTION $name FROM reader"
	is "$(privileges)" "" "so does a revocation"
done
sql "CREATE FUNCTION rrf_score(bigint, int DEFAULT 40) RETURNS int RETURN 7; CREATE FUNCTION max_sim(vector[], vector[]) RETURNS int RETURN 8"
is "$(sql "SELECT max_sim(ARRAY['[1]'::vector], '{[2]}'), max_sim('[[1]]'::multivec, '[[2]]')")" "8|2" "both max_sim get their calls"
quietly "GRANT EXECUTE ON FUNCTION rrf_score, public.max_sim TO reader"
is "$(privileges)" "max_sim(vector[],vector[]) rrf_score(bigint,integer)" "GRANT without arguments means the application's functions"
is "$(quietly "COMMENT ON FUNCTION max_sim IS 'mine'; SELECT obj_description('max_sim(vector[], vector[])'::regprocedure)")" mine "so does COMMENT"
quietly "DO 'BEGIN DROP FUNCTION rrf_score; END'"
quietly "DROP ROUTINE IF EXISTS max_sim"
is "$(privileges; sql "$released_calls")" $'\n'"$expected" "and DROP, which leaves the extension's"

# ---- other names ----

new_database others
sql "CREATE SCHEMA earlier; CREATE SCHEMA later; CREATE SCHEMA private; ALTER DATABASE others SET search_path = earlier, public, later"
sql "CREATE FUNCTION later.exp_decay(numeric, numeric) RETURNS int RETURN 1"
like "$(sql "CREATE EXTENSION vecext SCHEMA public" 2>&1)" '^WARNING: +function later.exp_decay.* clashes' "an installation warns of an older namesake"
ok "which can still get another owner" sql "ALTER FUNCTION later.exp_decay OWNER TO app"
sql "ALTER FUNCTION later.exp_decay SET SCHEMA private"
is "$(sql "SELECT vecext_check_names()" 2>&1)" "" "outside the search path it does not clash"

while IFS='|' read -r verdict statement; do
	output=$(sql "BEGIN; $statement; ROLLBACK" 2>&1)
	if [ "$verdict" = refused ]; then
		like "$output" "ERROR: .*vecext.*HINT: +Give yours another name" "refused: $statement"
	else
		is "$output" "" "allowed: $statement"
	fi
done <<'END'
refused|ALTER FUNCTION private.exp_decay SET SCHEMA earlier
refused|CREATE FUNCTION f(text, bigint) RETURNS int RETURN 1; ALTER FUNCTION f RENAME TO hash_embed
refused|SET search_path = ''; CREATE FUNCTION later.hash_embed(text, bigint) RETURNS int RETURN 1
refused|CREATE FUNCTION lin_decay(VARIADIC numeric[]) RETURNS int LANGUAGE sql AS 'SELECT 1'
refused|CREATE AGGREGATE gauss_decay(numeric) (SFUNC = numeric_add, STYPE = numeric)
refused|CREATE OPERATOR later.~@ (LEFTARG = jsonb, RIGHTARG = jsonb, FUNCTION = jsonb_eq)
refused|CREATE SCHEMA of_role; ALTER ROLE app SET search_path = of_role, public; CREATE FUNCTION of_role.exp_decay(numeric, numeric) RETURNS int RETURN 1
refused|CREATE SCHEMA reader; SET search_path = "$user", public; CREATE FUNCTION reader.exp_decay(numeric, numeric) RETURNS int RETURN 1
refused|SET vecext.allow_name_clashes = on; CREATE FUNCTION public.payload_json(jsonb, more int DEFAULT 0) RETURNS int RETURN 1
refused|CREATE FUNCTION public.vector_send(vector, more int DEFAULT 0) RETURNS int RETURN 1
refused|CREATE DOMAIN later.point_id AS int
refused|CREATE TYPE later.textquery AS (words text)
allowed|CREATE DOMAIN earlier.point_id AS int; CREATE DOMAIN private.point_id AS int
allowed|CREATE OPERATOR public.~@ (LEFTARG = int, RIGHTARG = int, FUNCTION = int4eq)
allowed|CREATE FUNCTION hamming_distance(varbit, varbit) RETURNS int RETURN 1; CREATE DOMAIN later.vector AS int
allowed|CREATE FUNCTION pick(anyelement, anyelement) RETURNS anyelement LANGUAGE sql AS 'SELECT $1'; CREATE AGGREGATE max(anyelement) (SFUNC = pick, STYPE = anyelement)
allowed|SET vecext.allow_name_clashes = on; CREATE FUNCTION hash_embed(text, bigint) RETURNS int RETURN 1
END
like "$(PGUSER=postgres sql "CREATE OR REPLACE FUNCTION public.payload_json(payload jsonb) RETURNS text RETURN ''" 2>&1)" \
	'belongs to vecext, so it cannot be replaced' "a superuser does not replace a function by mistake"
PGUSER=postgres sql "CREATE ROLE installer SUPERUSER"
createdb reassigned
is "$(PGUSER=postgres PGDATABASE=reassigned sql "SET ROLE installer; CREATE EXTENSION vecext; REASSIGN OWNED BY installer TO app;
	SELECT bool_and(rolsuper) FROM pg_event_trigger JOIN pg_proc AS p ON p.oid = evtfoid JOIN pg_roles AS r ON r.oid = proowner")" t \
	"REASSIGN OWNED gives nobody the function that a superuser's commands run"
no_rows "SELECT pg_describe_object(classid, objid, 0) FROM pg_depend JOIN pg_extension AS e ON e.oid = refobjid
	WHERE (extname, deptype) = ('vecext', 'e') AND classid <> ALL ('{pg_proc, pg_operator, pg_type, pg_cast, pg_am, pg_opclass,
		pg_opfamily, pg_event_trigger}'::regclass[])" "the extension has no other kind of name, such as a view"

every=20
! in_long_run "all namesakes of all functions" || every=1
ok "namesakes of the catalog's functions are tried" psql -Xq -v ON_ERROR_STOP=1 -v every=$every -v seed="${SEED:-1}" \
	-f "$repo/test/server/name_clashes/rivals.sql"
note "$(sql "SELECT outcome, count(*) FROM probe.outcomes GROUP BY 1 ORDER BY 2 DESC LIMIT 5")"
no_rows "SELECT * FROM probe.outcomes WHERE outcome NOT IN ('works', 'needs casts', 'refused', 'exists') LIMIT 20" "none loses a call"
no_rows "SELECT * FROM probe.outcomes WHERE outcome IN ('refused', 'exists')
	AND (proname = 'max_sim' OR proname = 'rrf_score' AND cardinality(types) < 3 AND types[1] = 'bigint'::regtype
		AND types <@ '{integer, bigint, numeric, real, float8}')" "max_sim and the usual forms of rrf_score are never refused"
is "$(sql "SELECT count(*) FILTER (WHERE outcome = 'works') > 100, count(*) FILTER (WHERE outcome = 'refused') > 100 FROM probe.outcomes")" \
	"t|t" "many work, and many are refused"
done_testing
