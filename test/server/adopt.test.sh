#!/usr/bin/env bash
# adopt.test.sh: vecext-adopt on databases of a real pgvector: beside an application, without
# pgvector's library, interrupted, and where it must refuse. The result must equal a new installation.
# PGVECTOR names a folder with another build than that of Debian 13's source.
. "$(dirname "$0")/../harness/tap.sh"
. "$repo/test/server/adopt/pgvector.sh"
pgvector=${PGVECTOR:-}
[ -n "$pgvector" ] || debian_pgvector trixie

export PGOPTIONS='-c search_path=public,"Vector\ s"'
log=$tap_work/adopt.out
copy() { createdb -T original "$1" && export PGDATABASE=$1; }
outcome() { vecext-adopt "$@" 2>&1; echo "status $?"; }
start_tool() { : >"$log"; setsid vecext-adopt "$@" >"$log" 2>&1 & tool=$!; }
says() { ok "$2" wait_until 120 grep -q "$1" "$log"; }
ends_well() { wait_until 300 has_ended "$1" || kill "$1"; wait "$1"; is $? 0 "$2"; }
search="SET enable_seqscan = off; EXPLAIN SELECT * FROM near"
stored() {
	sql "SELECT md5(string_agg(i::text, '' ORDER BY id)), 'vector'::regtype::oid, 'halfvec[]'::regtype::oid FROM items i;
		SELECT relfilenode FROM pg_class WHERE relnamespace = 'public'::regnamespace AND (relkind IN ('r', 'm') OR relname = 'items_order')
		ORDER BY oid"
}

# A session that stays open between the cases.
open_held() { coproc HELD { psql -XAtq 2>&1; }; }
held() { printf '%s;\n\\echo done\n' "$1" >&"${HELD[1]}" && sed -un '/^done$/q; p' <&"${HELD[0]}"; }
close_held() { local pid=$HELD_PID; echo '\q' >&"${HELD[1]}" && wait "$pid"; }

install_alias
server_start main fsync=off allow_in_place_tablespaces=on
sql "CREATE ROLE installer SUPERUSER; CREATE ROLE clerk LOGIN"
sql "CREATE TABLESPACE \"other place\" LOCATION ''"
create_shop fresh && keep_model fresh
install_pgvector
create_shop original && keep_model original
like "$(sql -d original "SELECT probin FROM pg_proc WHERE proname = 'vector_in'")" '/vector$' "the original has pgvector"

# ---- refusals ----

copy refused
like "$(outcome --help)" 'dry-run.*status 0' "there is help"
like "$(outcome)" 'name a database.*status 2' "a database is required"
like "$(outcome refused --dryrun)" 'unknown option --dryrun.*status 2' "a misspelt option is refused"
like "$(outcome refused --name=x)" 'not "x".*status 2' "so is another name"
like "$(outcome refused --blocking=yes)" 'not "yes".*status 2' "and another way to block"
like "$(outcome nowhere)" '"nowhere" does not exist.*status 1' "a missing database is named"
like "$(outcome postgres)" 'has no pgvector.status 1' "so is one without pgvector"
like "$(outcome -Uclerk refused)" 'only a superuser.*status 1' "an ordinary user is refused"
refuses() { # CHANGE UNDO PATTERN
	sql "$1"
	like "$(outcome refused)" "$3.*nothing was changed.status 1" "refused: $3"
	sql "$2"
}
refuses "UPDATE pg_extension SET extversion = '1' || extversion" "UPDATE pg_extension SET extversion = substr(extversion, 2)" \
	'pgvector 10.* is unknown'
refuses "CREATE VIEW size AS SELECT pg_relation_size('items_v')" "DROP VIEW size" 'depend on an index.*public.size'
refuses "CREATE OPERATOR FAMILY mine USING hnsw" "DROP OPERATOR FAMILY mine USING hnsw" 'family public.mine USING hnsw'
refuses 'CREATE TYPE "Vector s".point_id AS ()' "DROP TYPE point_id" '"point_id" already exists'
refuses 'CREATE FUNCTION "Vector s".l2_norm(vector) RETURNS float8 RETURN 1' "DROP FUNCTION l2_norm(vector)" 'l2_norm.* not a member'
refuses "CREATE FUNCTION mine(vector) RETURNS int LANGUAGE C AS 'vector', 'vector_dims'" "DROP FUNCTION mine" 'library: public.mine'
refuses 'CREATE FUNCTION mine() RETURNS int RETURN 1; ALTER FUNCTION mine OWNER TO clerk; ALTER EXTENSION vector ADD FUNCTION mine' \
	"ALTER EXTENSION vector DROP FUNCTION mine; DROP FUNCTION mine" 'ordinary role: function public.mine'
refuses "CREATE SCHEMA app; SET search_path = app; CREATE FUNCTION rrf_score(numeric) RETURNS int RETURN 1;
	CREATE FUNCTION rrf_score(bigint, int DEFAULT 50) RETURNS int RETURN 1; CREATE DOMAIN point_id AS int;
	CREATE FUNCTION rrf_score() RETURNS int RETURN 1; CREATE FUNCTION l2_distance(real[], real[]) RETURNS int RETURN 1;
	CREATE OPERATOR ~@ (LEFTARG = int, RIGHTARG = int, FUNCTION = int4eq);
	CREATE OPERATOR ~@ (LEFTARG = jsonb, RIGHTARG = jsonb, FUNCTION = jsonb_eq)" "SET client_min_messages = warning; DROP SCHEMA app CASCADE" \
	'these: function app.rrf_score.numeric., function app.rrf_score.bigint,integer., type app.point_id, operator app.~@.jsonb,jsonb..DETAIL'
refuses "CREATE INDEX mine ON items USING hnsw (v vector_l2_ops) WHERE ARRAY[d] <> '{}'" "DROP INDEX mine" 'mine has a literal of type public.embedding'
conninfo="host='$PGHOST' dbname=refused"
like "$(PGHOST=$tap_work outcome --dry-run "$conninfo")" \
	'would reindex index public.items_norm.*would rebuild index public.items_v .*status 0' "a dry run lists the work"
is_like refused original "none of this has changed anything"
dropdb refused

# ---- stored results, and steps that cannot be concurrent ----

createdb -O clerk rounded && export PGDATABASE=rounded
run_file rounded "$inputs/rounded.sql"
output=$(outcome rounded)
for object in 'constraint same of public.checked' 'constraint same of public.forced' 'constraint same of public.generated' \
	'the domain in column list of public.nested' 'the partition constraint of public.equal'; do
	like "$output" "would violate .*$object .*nothing was changed" "rows that would violate $object are found"
done
is "$(grep -cE 'tolerant|ran as' <<<"$output")" 0 "other constraints pass, and none runs as a superuser"
like "$output" 'resetting of public.checked could not be checked: cannot set parameter "role"' "a constraint cannot change its role"
sql "DROP TABLE checked, forced, nested, parted; ALTER TABLE generated DROP CONSTRAINT same"
like "$(outcome -n rounded)" 'build of index public.unqualified.*search_path.*status 1' "a superuser's index does not search an ordinary role's schema"
sql "ALTER FUNCTION unqualified SET search_path = public"
like "$(outcome -n rounded)" 'event triggers writes: logging.*blocking=needed.*status 1' "a dry run finds an event trigger that writes"
sql "ALTER EVENT TRIGGER logging DISABLE"
like "$(outcome rounded)" 'excluding .it belongs to an exclusion.*hyper_a .it belongs to a hypertable.*nothing was changed' "so are other obstacles"
sql "ALTER EVENT TRIGGER logging ENABLE"
like "$(PGOPTIONS='-c test.refuse=ALTER\ INDEX' outcome -n --blocking=needed rounded)" 'not today.*status 1' "and a trigger that refuses a command"
createdb -T rounded blocked
for run in "needed rounded" "always blocked"; do
	read -r when PGDATABASE <<<"$run"
	output=$(outcome --blocking="$when" "$PGDATABASE")
	like "$output" 'excluding on public.pairs, which blocks.*adopted.status 0' "--blocking=$when adopts it"
	[[ $output = *'by_domain on public.pairs, which blocks'* ]] && found=always || found=needed
	is "$found" "$when" "other builds block only if that was asked for"
	is "$(sql "SELECT count(bt_index_check(i, true)) FROM unnest('{by_domain, by_array, by_operator, excluding, unqualified}'::regclass[]) AS i")" 5 \
		"indexes on functions of any kind are sound"
done
sql "$(sed -n 's/.*After the adoption, run: //p' <<<"$output")"
no_rows "SELECT d FROM generated WHERE g <> cosine_distance(a, b)" "the printed statement renews a generated column"
no_rows "SELECT rolname FROM pg_roles WHERE rolname ~ 'adopt'" "no role is left"
dropdb rounded && dropdb blocked

# ---- beside an application and a second run ----

copy live
sql "CREATE INDEX CONCURRENTLY broken ON items USING hnsw ((v::vector(2)) vector_l2_ops)" 2>/dev/null
open_held
found="SELECT count(id) FROM (SELECT id FROM items ORDER BY v <-> '[1,1,1]' LIMIT 90) AS found"
is "$(held "SET enable_seqscan = off; SET hnsw.ef_search = 7; TABLE parts LIMIT 0; PREPARE found AS $found; EXECUTE found")" 7 "a session uses pgvector"
applications=()
for mode in --protocol=prepared --connect; do
	pgbench -n "$mode" -R 10 -T 900 -f "$inputs/application.sql" >"$tap_work/application$mode" 2>&1 &
	applications+=($!)
done
becomes t "the application writes" sql "SELECT count(*) > 104 FROM items"
ok "the catalog alone is switched" vecext-adopt --no-rebuild live
like "$(sql "$search")" 'Index Scan using items_v' "pgvector's index still serves new sessions"
is "$(sql "LOAD 'vecext'; SET enable_seqscan = off; SET hnsw.ef_search = 9; $found")" 9 "also if they load vecext first"
is "$(sql "SET enable_seqscan = off; INSERT INTO items (s) VALUES ('{2:101}/7');
	SELECT s FROM (SELECT id, s FROM items ORDER BY s <#> '{2:1}/7' LIMIT 1 FOR UPDATE) AS found")" '{2:101}/7' "it finds new rows"
is "$(held "EXECUTE found")" 7 "and the old session"
is "$(sql "LOAD 'vecext'; SET parallel_setup_cost = 0; SET min_parallel_table_scan_size = 0; SET parallel_leader_participation = off;
	SELECT count(*) FROM items WHERE v <-> '[1,1,1]' = 0")" 1 "parallel workers load both libraries"

held "BEGIN; LOCK low IN ACCESS SHARE MODE"
start_tool live
says 'swap index public.own_name' "the tool reaches a partition that a long transaction uses"
vecext-adopt live >"$log.2" 2>&1 &
second=$!
log=$log.2 says 'waiting for another run' "a second run waits"
wait_until 60 prints t sql "SELECT count(*) > 0 FROM pg_locks WHERE NOT granted"
ok "writes pass while the tool waits" sql "SET lock_timeout = '900ms'; INSERT INTO parts VALUES (1, '[999,9,9]')"
sql "CREATE TABLE late PARTITION OF parts FOR VALUES FROM (200) TO (300)"
held "COMMIT"
ends_well "$tool" "the first run ends"
ends_well "$second" "the second one too"
says 'drop invalid index public.broken' "an invalid index is dropped"
is "$(sql "SELECT count(*) FROM pg_indexes WHERE tablename = 'late' AND indexdef ~ 'USING hnsw'")" 2 "a partition that came meanwhile has its indexes"
rows=$(sql "SELECT count(*) FROM items")
becomes t "the application still writes" sql "SELECT count(*) > $rows + 4 FROM items"
is "$(grep -hi error "$tap_work"/application--*)" "" "and has seen no error"
kill "${applications[@]}"
wait "${applications[@]}"
sql "VACUUM items"
no_rows "SELECT * FROM hnsw_check('items_v') UNION ALL SELECT * FROM hnsw_check('own_name')" "the new indexes are sound"
is "$(sql "SET enable_seqscan = off; SET hnsw.exact_search = on;
	SELECT count(id) - (SELECT count(v) FROM items) FROM (SELECT id FROM items WHERE v IS NOT NULL ORDER BY v <-> '[1,1,1]' LIMIT 99999) AS found")" 0 "and complete"
is "$(held "EXECUTE found")" "$(sql "SET enable_seqscan = off; SET hnsw.ef_search = 7; $found")" "the old session's statement runs on vecext"
changes="SET vecext.enable_filtered_scan = off; $found; BEGIN; SET LOCAL hnsw.ef_search = 30; $found; COMMIT; $found;
	SET hnsw.iterative_scan = strict_order; $found"
counts=$(held "$changes")
is "$counts" "$(sql "SET enable_seqscan = off; SET hnsw.ef_search = 7; $changes")" "its settings act like a new session's"
is "$(sort -u <<<"$counts" | wc -l)" 3 "and each has an effect"
is "$(held "ALTER TABLE parts DETACH PARTITION late; ALTER TABLE parts ATTACH PARTITION late DEFAULT; REINDEX INDEX parts_v;
	SELECT count(*) FROM pg_indexes WHERE tablename = 'late'; DROP TABLE late")" 2 "it can change the partitions"
close_held
is_like live fresh "dump and catalog are those of a new installation"
like "$(outcome live)" 'nothing to do.status 0' "another run has nothing to do"

# ---- interruptions ----

copy killed
before=$(stored)
open_held
held "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT WHERE false"
start_tool killed
becomes 'waiting for old snapshots' "a build is under way" sql "SELECT phase FROM pg_stat_progress_create_index"
! in_long_run "progress" || says 'waiting for old snapshots.*blocked by process' "progress names what it waits for"
{ kill -9 -- -"$tool" && wait "$tool"; } 2>/dev/null
becomes 0 "it ends with the killed tool" sql "SELECT count(*) FROM pg_stat_progress_create_index"
held "COMMIT"
close_held

# Each run dies at the step after the one that it began with, or later if that brought no progress.
kills=0 most=4 previous='' steps=2
! in_long_run "a kill at every step" || most=200
mkfifo "$tap_work/steps.$$"
while ((kills++ < most)); do
	setsid vecext-adopt killed >"$tap_work/steps.$$" 2>&1 &
	tool=$!
	seen=$({ grep -E -m $steps '(convert|rebuild|reindex|swap) index|adopted|nothing to do'; kill -9 -- -"$tool"; } <"$tap_work/steps.$$")
	wait "$tool"
	[[ ! $seen =~ adopted|nothing ]] || break
	if [ "$seen" = "$previous" ]; then steps=$((steps + 1)); else steps=2; fi
	previous=$seen
	[ "$(sql "TABLE near")" = $'9\n10' ] || report_fault "a search is wrong" "$seen"
done 2>/dev/null
rm "$tap_work/steps.$$"
server_crash main && server_start main fsync=off allow_in_place_tablespaces=on
export PGDATABASE=killed
ok "after $((kills - 1)) more kills and a crash, a run finishes" vecext-adopt killed
is_like killed fresh "with the same result"
is "$(stored)" "$before" "rows, files and the types' OIDs are the same"

createdb failing && export PGDATABASE=failing
sql "CREATE EXTENSION vector; CREATE TABLE t AS SELECT '[1,2]'::vector AS v;
	CREATE FUNCTION f(v vector) RETURNS vector IMMUTABLE LANGUAGE plpgsql AS
		'BEGIN ASSERT current_setting(''test.fail'', true) IS NULL, ''out of luck''; RETURN v; END';
	CREATE INDEX ON t USING hnsw ((f(v)::vector(2)) vector_l2_ops)"
open_held
held "CREATE TEMP TABLE mine (v vector(2)); CREATE INDEX ON mine USING hnsw (v vector_l2_ops)"
like "$(PGOPTIONS='-c test.fail=yes' outcome --name vecext failing)" 'out of luck.*unfinished.*status 1' "a failed build is reported"
no_rows "SELECT indexrelid::regclass FROM pg_index WHERE NOT indisvalid" "and leaves no invalid index"
like "$(outcome failing)" 'temporary tables.*mine.*status 1' "another session's temporary index is named"
held "DROP TABLE mine"
close_held
ok "then it finishes" vecext-adopt failing
like "$(pg_dump -s failing)" 'CREATE EXTENSION IF NOT EXISTS vecext ' "under the name that was asked for"

# ---- without pgvector's library ----

copy halfway
ok "an adoption begins with the library" vecext-adopt --no-rebuild halfway
copy gone
open_held
is "$(held "SET enable_seqscan = off; PREPARE near AS TABLE near; EXECUTE near")" $'9\n10' "a session has the library in memory"
remove_vector_files
like "$(outcome --no-rebuild gone)" 'searches are exact.*status 0' "another one without any file of pgvector"
is "$(sql "SET enable_seqscan = off; INSERT INTO items (v) VALUES ('[9.1,2,1]'); TABLE near")" $'101\n9' "writes and searches work at once"
is "$(held "INSERT INTO items (v, s) VALUES ('[9.1,2,1.01]', '{3:1}/7'); EXECUTE near")" $'101\n102' "also in that session"
close_held
ok "so does maintenance" sql -c "DELETE FROM items WHERE id < 5" -c "VACUUM ANALYZE items" -c "TRUNCATE scratch" "REFRESH MATERIALIZED VIEW centres"

install_alias
export PGDATABASE=original
like "$(sql "SELECT count(*) FROM items" 2>&1)" 'ERROR: .*vecext-adopt' "with the alias's files, errors name the tool"
like "$(sql "CREATE EXTENSION vecext" 2>&1)" 'HINT: .*vecext-adopt' "also that of CREATE EXTENSION"
odd="host=it's \\ \"odd\" é"
sql -d postgres "ALTER DATABASE original RENAME TO \"${odd//\"/\"\"}\""
server_stop main && server_start main fsync=off allow_in_place_tablespaces=on shared_preload_libraries=vector,vecext
ok "--all adopts every database, even with both libraries preloaded" vecext-adopt --all
sql "ALTER DATABASE \"${odd//\"/\"\"}\" RENAME TO original"
for database in original halfway gone; do
	is_like $database fresh "$database: it is like a new installation"
done
is "$(outcome --all)" "status 0" "and then has nothing to say"
ok "the extension can be updated and dropped" sql -d gone "ALTER EXTENSION vector UPDATE TO 'latest'; ALTER EXTENSION vector UPDATE;
	DROP EXTENSION vector CASCADE; DROP SCHEMA \"Vector s\" CASCADE; CREATE EXTENSION vecext"
done_testing
