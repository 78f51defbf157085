#!/usr/bin/env bash
# trusted_scripts.test.sh: an ordinary owner installs and updates the extensions by every path. The scripts
# run as a superuser, so they must not call, use or take over anything that this owner has made.
. "$(dirname "$0")/../harness/tap.sh"
own_stage

here=$repo/test/server/trusted_scripts
scripts=$("$STAGE_BIN/pg_config" --sharedir)/extension
[ -e "$scripts/vecext.control" ] || bail_out "no extension in $STAGE_BIN"
present=$(sed -n "s/^default_version = '\(.*\)'/\1/p" "$repo/vecext.control")
released=$(cut -f 1 "$repo/test/server/extension_upgrade/released.tsv")
# The alias always has one version, so its older releases are played under other names.
for version in $released; do
	for file in "$scripts"/vecext--*"$version.sql"; do
		sed "s/extname = 'vecext'/extname = 'vector'/" "$file" >"$scripts/vector--${file##*/vecext--}"
	done
	echo '-- nothing' >"$scripts/vector--$version--0.8.6.sql"
done
declare -A update=([vecext]="ALTER EXTENSION vecext UPDATE"
	[vector]="ALTER EXTENSION vector UPDATE TO latest; ALTER EXTENSION vector UPDATE")

server_start main jit=off
sql "CREATE ROLE tenant LOGIN CREATEDB"
export PGUSER=tenant

# ---- overloads ----

createdb overloads
export PGDATABASE=overloads
words=$(sed 's/--.*//' "$scripts"/{vecext,vector}*.sql | grep -oE '\w+\(|[=<>~@^|]+' | sort -u)
ok "the owner makes its overloads" psql -Xq -v ON_ERROR_STOP=1 -v words="$words" -f "$here/overloads.sql"

# Prints the errors of some statements, and what they have made that refers to an overload.
findings() {
	sql "BEGIN; SELECT WHERE pg_catalog.setval('calls', 1, false) IS NULL; $1; SET search_path = pg_catalog;
		WITH own AS (SELECT classid, objid FROM pg_shdepend WHERE refobjid = 'tenant'::regrole
			AND classid IN ('pg_proc'::regclass, 'pg_operator'::regclass))
		SELECT pg_describe_object(classid, objid, 0) FROM pg_depend
		WHERE (refclassid, refobjid) IN (TABLE own) AND (classid, objid) NOT IN (TABLE own)
		UNION ALL SELECT 'a call was caught' FROM public.calls WHERE is_called; ROLLBACK" 2>&1
}

indexed="CREATE TABLE t (p jsonb); CREATE INDEX ON t (p) WHERE payload_match(p, '{}')"
for version in $released $present; do
	is "$(findings "CREATE EXTENSION vecext VERSION '$version'; $indexed; SET client_min_messages = warning;
		${update[vecext]}; CREATE EXTENSION vector; ${update[vector]}")" "" "vecext $version, its update, and the alias beside it"
	like "$(findings "CREATE TABLE halfvec (); CREATE EXTENSION vecext VERSION '$version'")" 'type "halfvec" already exists' \
		"an installation of $version that fails"
	like "$(findings "CREATE EXTENSION vector; CREATE EXTENSION vecext VERSION '$version'; SET client_min_messages = warning;
		${update[vecext]}; DROP EXTENSION vector")" 'already defines the type|vecext depends on extension vector' \
		"vecext $version as the second name"
done
for version in $released 0.8.6 latest; do
	is "$(findings "CREATE EXTENSION vector VERSION '$version'; $indexed; SET client_min_messages = warning;
		${update[vector]}; ${update[vector]}; CREATE EXTENSION vecext")" "" "the alias of $version and its updates"
done
like "$(findings "CREATE EXTENSION vecext VERSION '0.1.0'; CREATE TABLE multivec (); ${update[vecext]}")" \
	'type "multivec" already exists' "an update that fails"
is "$(findings "CREATE EXTENSION vecext_fdw")" "" "vecext_fdw"
is "$(findings "CREATE EXTENSION vecext_fdw VERSION '0.3.0'; ALTER EXTENSION vecext_fdw UPDATE")" "" "its update"

while IFS='|' read -r script finding; do
	echo "$script" >"$scripts/vecext--careless.sql"
	like "$(findings "CREATE EXTENSION vecext VERSION careless")" "$finding" "the test notices: $script"
done <<'END'
SELECT FROM pg_operator WHERE oid = '=(oid, oid)'::regoperator|ran as postgres
SELECT format('%s', current_user)|ran as postgres
DO 'BEGIN PERFORM 1::oid <> 0; EXCEPTION WHEN OTHERS THEN END'|a call was caught
CREATE FUNCTION f(o oid) RETURNS boolean RETURN o > 0|function public.f
END

# ---- objects with the names of new ones ----

every=8
! in_long_run "namesakes of all new functions" || every=1
for name in vecext vector; do
	for version in 0.1.0 0.2.0; do
		createdb "$name$version"
		PGDATABASE=$name$version
		sql "CREATE EXTENSION $name VERSION '$version'; CREATE EXTENSION vecext_fdw; $(<"$here/namesakes.sql")"
		sql "CREATE TABLE outcomes AS
			SELECT object, host, probe.outcome(concat(imitation, '; ALTER EXTENSION ' || host || ' ADD ' || object), '${update[$name]}')
			FROM probe.new_members('${update[$name]}'), unnest(ARRAY[NULL, '$name', 'vecext_fdw']) AS host
			WHERE hashtext(concat(object, host, ${SEED:-1})) % $every = 0 OR object ~ 'TYPE|&&|=.uuid|payload_json|_stats'"
		no_rows "SELECT * FROM outcomes WHERE outcome = 'taken over'" "$name $version: no namesake is taken over"
		is "$(sql "SELECT count(*) FILTER (WHERE outcome = 'refused') > 3, bool_or(outcome = 'kept') FROM outcomes")" "t|t" \
			"$name $version: some are refused, and own operators stay"
	done
done

PGDATABASE=vecext0.2.0
own_function="CREATE FUNCTION payload_json(payload jsonb) RETURNS text RETURN NULL::text; ALTER EXTENSION vecext ADD FUNCTION payload_json"
like "$(psql -Xq -c "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT" -c "\! psql -Xqc '$own_function'" -c "${update[vecext]}" 2>&1)" \
	'function public.payload_json.jsonb., whose owner is not a superuser' "a function that is newer than the snapshot is named"
ok "the hint works" sql "ALTER EXTENSION vecext DROP FUNCTION payload_json; ALTER FUNCTION payload_json RENAME TO mine; ${update[vecext]}"

createdb reassigned
PGDATABASE=reassigned
PGUSER=postgres sql "CREATE ROLE admin SUPERUSER; SET ROLE admin; CREATE EXTENSION vecext VERSION '0.2.0';
	RESET ROLE; ALTER ROLE admin NOSUPERUSER"
PGUSER=postgres ok "an extension that a former superuser installed is updated" sql "${update[vecext]}"
done_testing
