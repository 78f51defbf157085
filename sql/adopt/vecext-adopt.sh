#!/usr/bin/env bash
# vecext-adopt: replaces pgvector by vecext in a running database. The design is in sql/adopt/README.md.
#
# It talks to one psql for each database. That session holds the lock against a second run, and the
# SQL that the build inserts below. Names of objects stay in the session: the shell only prints them.
set -uo pipefail

usage() {
	cat <<'TEXT'
vecext-adopt replaces pgvector by vecext in a running database. It rewrites no table and
rebuilds indexes concurrently. If it is interrupted, run it again. It needs a superuser.

Usage:
  vecext-adopt [OPTION]... DATABASE        a name, a connection string or a URI
  vecext-adopt [OPTION]... --all [DATABASE to connect to first]

Options:
  -a, --all            adopt every database that has pgvector
  -n, --dry-run        check the database and list the work, but change nothing
      --no-rebuild     switch the types and functions, and leave the indexes to a later run
      --blocking=WHEN  when to replace an index without CONCURRENTLY, which blocks its
                       table: never (default), needed or always
      --name=NAME      the extension's name afterwards: vector (default) or vecext
  -V, --version        show the version
  -?, --help           show this help

Connection options, beside libpq's variables such as PGPASSWORD and PGOPTIONS:
  -d, --dbname=DATABASE
  -h, --host=HOST
  -p, --port=PORT
  -U, --username=USER
  -w, --no-password    never ask for a password (default)
  -W, --password       ask for a password
TEXT
}

readonly lock='4242, 100' progress_seconds=5
all=no dry_run=no rebuild=yes blocking=never name='' ask_password=no database=''
psql=(psql -XAtqw -v SHOW_CONTEXT=never)

main() {
	parse_options "$@"
	[ ! -x "${0%/*}/psql" ] || psql[0]=${0%/*}/psql
	command -v "${psql[0]}" >/dev/null || fail "psql is not in PATH"
	if [ $ask_password = yes ]; then
		IFS= read -rsp 'Password: ' PGPASSWORD && echo >&2
		export PGPASSWORD
	fi
	export PGAPPNAME=vecext-adopt
	psql+=(--dbname="${database:-postgres}")
	trap 'close_session' EXIT
	trap 'fail "interrupted; run the same command again to continue"' INT TERM HUP
	trap : PIPE
	if [ $all = yes ]; then adopt_all; else adopt_database ''; fi
}

parse_options() {
	while [ $# -gt 0 ]; do
		case $1 in
		--host=* | --port=* | --username=* | --dbname=* | --name=* | --blocking=*) set -- "${1%%=*}" "${1#*=}" "${@:2}" ;;
		-[hpUd]?*) set -- "${1:0:2}" "${1:2}" "${@:2}" ;;
		esac
		case $1 in
		-a | --all) all=yes ;;
		-n | --dry-run) dry_run=yes ;;
		--no-rebuild) rebuild=no ;;
		-w | --no-password) ask_password=no ;;
		-W | --password) ask_password=yes ;;
		-V | --version) echo "vecext-adopt @VERSION@" && exit ;;
		-\? | --help) usage && exit ;;
		-[hpUd] | --host | --port | --username | --dbname | --name | --blocking)
			[ $# -gt 1 ] || misuse "option $1 needs a value"
			take_value "$1" "$2"
			shift
			;;
		-*) misuse "unknown option $1" ;;
		*) take_value -d "$1" ;;
		esac
		shift
	done
	[ -n "$database" ] || [ $all = yes ] || misuse "name a database, or use --all"
}

take_value() { # OPTION VALUE
	case $1 in
	--name)
		[[ $2 =~ ^(vector|vecext)$ ]] || misuse "--name must be vector or vecext, not \"$2\""
		name=$2
		;;
	--blocking)
		[[ $2 =~ ^(never|needed|always)$ ]] || misuse "--blocking must be never, needed or always, not \"$2\""
		blocking=$2
		;;
	-d | --dbname)
		[ -z "$database" ] || misuse "\"$2\" is a second database; name one, or use --all"
		database=$2
		;;
	*) psql+=("$1" "$2") ;;
	esac
}

# Without pgvector's library, a database is unusable until its switch. So no switch waits for a build.
adopt_all() {
	local databases id switched=() status=0
	open_session '' && ask "SELECT oid FROM pg_database WHERE datallowconn AND datconnlimit <> -2 ORDER BY datname;" || return
	databases=$answer
	for id in $databases; do
		if rebuild=no adopt_database "$id"; then switched+=("$id"); else status=1; fi
	done
	[ "$rebuild" = yes ] && [ $dry_run = no ] || return $status
	for id in "${switched[@]}"; do
		adopt_database "$id" || status=1
	done
	return $status
}

adopt_database() { # OID, or nothing for DATABASE
	open_session "$1" && read_state || return
	case $all,$state in
	yes,none | yes,adopted) return ;;
	no,none) complain "it has no pgvector" ;;
	no,adopted)
		say "it has vecext already; nothing to do"
		return
		;;
	yes,standby)
		say "this is a standby; it follows the adoption of its primary"
		return
		;;
	no,standby) complain "this is a standby; adopt the primary" ;;
	*,unprivileged) complain "only a superuser can adopt it" ;;
	esac || return
	ask "$(session_objects)" && take_lock && read_state || return
	if [ "$state" = adopted ]; then
		say "the other run has adopted it"
	elif [ $dry_run = yes ]; then
		rehearse
	else
		switch_catalog && replace_indexes
	fi
}

read_state() {
	ask "SELECT CASE
		WHEN NOT EXISTS (SELECT FROM pg_extension WHERE extname IN ('vector', 'vecext')) THEN 'none'
		WHEN is_switched AND NOT EXISTS (SELECT FROM pg_am WHERE amname = 'pgvector_ivfflat') THEN 'adopted'
		WHEN pg_is_in_recovery() THEN 'standby'
		WHEN current_setting('is_superuser') = 'off' THEN 'unprivileged'
		WHEN is_switched THEN 'switched' ELSE 'pgvector' END
		FROM (SELECT EXISTS (SELECT FROM pg_proc WHERE prosrc = 'vecext_vector_in' AND probin IS NOT NULL)) AS s (is_switched);" &&
		state=$answer
}

# It polls, because the other run's builds would wait for a statement that waits for the lock.
take_lock() {
	local tries=0
	while ask "SELECT pg_try_advisory_lock($lock);"; do
		[ "$answer" = f ] || return 0
		((tries++ % 150)) || say "waiting for another run of vecext-adopt"
		sleep 0.2
	done
	return 1
}

# Leaves its transaction open.
begin_switch() {
	tell "SELECT format('found pgvector %s in schema %s', extversion, home) FROM installed WHERE NOT is_vecext;" &&
		ask "SELECT set_config('vecext_adopt.has_writing_trigger', pg_temp.has_writing_trigger()::text, false);" &&
		tell "BEGIN; SET LOCAL lock_timeout = '10s'; CALL pg_temp.switch_catalog('${name:-vector}');" &&
		check_steps || complain "nothing was changed" || return
	tell "SELECT 'pgvector''s library cannot be loaded, so searches are exact until their index is rebuilt'
			WHERE EXISTS (SELECT FROM old_function, old_index WHERE prosrc = 'vecext_retired_handler')
		UNION ALL SELECT 'each standby needs vecext''s files too' WHERE EXISTS (SELECT FROM pg_stat_replication)
		UNION ALL SELECT 'an earlier run has named the extension ' || extname FROM installed WHERE '$name' NOT IN ('', extname);"
}

# Once pgvector no longer serves the database, a run does all the steps that it can.
check_steps() {
	if [ $dry_run = no ]; then
		ask "SELECT count(*) FROM old_function WHERE prosrc = 'vecext_retired_handler';" || return
		[ "$state,$answer" = pgvector,0 ] || return 0
	fi
	ask "CALL pg_temp.require_no_obstacles();" && ask "CALL pg_temp.try_commands();"
}

rehearse() {
	begin_switch && tell "SELECT 'would ' || pg_temp.describe(step) FROM step ORDER BY turn, index;" &&
		ask "ROLLBACK;" && say "it can be adopted; nothing was changed"
}

switch_catalog() {
	begin_switch && ask "COMMIT;" || return
	[ "$state" = switched ] || say "types, functions and operators are now vecext's"
}

replace_indexes() {
	local step previous=''
	while next_step; do
		if [ -z "$step" ]; then
			finish
			return
		elif [ "$rebuild" = no ]; then
			say "its indexes are still to be rebuilt"
			return
		fi
		[ "$step" = "$previous" ] || [[ $step = "drop index "* ]] || say "$step"
		previous=$step
		run_step || break
	done
	complain "the adoption is unfinished; remove the cause and run the same command again"
}

# Sets `step` to its description, and psql's variables for run_step. An index that somebody is
# building looks invalid, so its table is left alone until then.
next_step() {
	ask "SET search_path = pg_catalog, pg_temp;
		SELECT CASE WHEN builder IS NULL THEN pg_temp.describe(s) || remaining
				ELSE format('waiting for process %s, which builds an index on %s', builder, (s).tbl::regclass) END AS description,
			CASE WHEN builder IS NULL THEN pg_temp.statements(s) ELSE '{SELECT pg_sleep(0.5)}' END AS statements
		FROM (SELECT step AS s, CASE action WHEN 'rebuild' THEN format(' (%s to go)', count(*) OVER ()) ELSE '' END AS remaining,
				(SELECT min(pid) FROM pg_stat_progress_create_index WHERE (datname, relid) = (current_database(), tbl)) AS builder
			FROM step ORDER BY turn, index LIMIT 1) AS first
		UNION ALL SELECT '', '{}' ORDER BY description DESC LIMIT 1 \\gset" &&
		ask "SELECT :'description';" && step=$answer
}

run_step() {
	ask "SELECT unnest(:'statements'::text[]) \\gexec" && return
	# An invalid index may still receive writes, and fail them as it has failed its build.
	try "SET search_path = pg_catalog, pg_temp;
		SELECT unnest(pg_temp.statements(step)) FROM step WHERE action = 'drop unfinished' \\gexec"
	return 1
}

finish() {
	ask "SELECT string_agg(indrelid::regclass::text, ', ') FROM old_index WHERE relpersistence = 't';" || return
	[ -z "$answer" ] || complain "these temporary tables have an index of pgvector: $answer; end their sessions and run this again" || return
	ask "CALL pg_temp.drop_old_methods();" || return
	tell "SELECT 'replace pgvector''s files by vecext''s alias, so that dumps and updates use vecext' FROM installed
		WHERE extname = 'vector' AND NOT EXISTS (SELECT FROM pg_available_extensions WHERE name = 'vector' AND comment ^@ 'vecext');"
	say "adopted"
}

# ---- the session ----

label='' backend='' session='' is_running=no

open_session() { # OID, or nothing for DATABASE
	close_session
	label='' backend=''
	# bash closes the pipes when psql ends. So psql starts only after they have been copied.
	coproc PSQL { read -r && exec "${psql[@]}" 2>&1; }
	session=$!
	exec 3<&"${PSQL[0]}" 4>&"${PSQL[1]}"
	echo >&4
	if [ -n "$1" ]; then
		ask "SET search_path = pg_catalog; SET standard_conforming_strings = on;
			SELECT 'postgresql:///' || regexp_replace(encode(convert_to(datname, 'SQL_ASCII'), 'hex'), '..', '%\\&', 'g') AS target
			FROM pg_database WHERE oid = $1 \\gset
			\\connect -reuse-previous=on :target" || return
	fi
	# The owner of a database chooses its settings. Definitions of indexes must survive printing.
	ask "SET ROLE NONE; SELECT pg_catalog.current_schemas(false) AS schemas \\gset
		SET vecext_adopt.schemas = :'schemas'; SET vecext_adopt.blocking = $blocking;
		SET search_path = pg_catalog, pg_temp; SET client_min_messages = warning; SET jit = off;
		SET standard_conforming_strings = on; SET extra_float_digits = 3; SET DateStyle = ISO; SET quote_all_identifiers = off;
		SET default_transaction_isolation = 'read committed'; SET default_transaction_read_only = off;
		SET client_connection_check_interval = 500;
		SELECT count(set_config(name, '0', false)) FROM pg_settings
		WHERE name ~ '^(statement|lock|transaction|idle_session|idle_in_transaction_session)_timeout\$' \\gset" &&
		ask "SELECT pg_backend_pid(), current_database();" || return
	backend=${answer%%|*} label="${answer#*|}: "
}

# The server notices within client_connection_check_interval, and ends a running statement.
close_session() {
	[ -n "$session" ] || return 0
	if [ $is_running = yes ]; then kill "$session" 2>/dev/null; else { echo '\q' >&4; } 2>/dev/null; fi
	exec 3<&- 4>&-
	wait "$session" 2>/dev/null
	session=''
}

# try SQL: sets `answer` to its output or error. Fails if any statement has failed.
# psql 18 leaves the SQLSTATE empty after an error in \gexec.
try() {
	local line text='' end="end-$RANDOM$RANDOM$RANDOM"
	is_running=yes
	printf '%s\n' '\set LAST_ERROR_SQLSTATE 00000' "$1" "\\echo $end :LAST_ERROR_SQLSTATE" >&4 2>/dev/null
	while :; do
		if IFS= read -r -t $progress_seconds -u 3 line; then
			text+=$line
			[[ $text != *"$end "* ]] || { is_running=no && break; }
			text+=$'\n'
		elif [ $? -gt 128 ]; then
			text+=$line
			show_progress
		else
			break
		fi
	done
	answer=${text%"$end "*} answer=${answer%$'\n'}
	[[ $text = *"$end 00000" ]]
}

ask() { try "$1" || report_error; }
tell() { ask "$1" && { [ -z "$answer" ] || say "${answer//$'\n'/$'\n'"$label"}"; }; }
report_error() { complain "${answer:-the connection was lost}"; }

show_progress() {
	local progress
	[ -n "$backend" ] || return 0
	progress=$("${psql[@]}" -c "SET search_path = pg_catalog; SELECT concat_ws(', ',
			date_trunc('second', now() - query_start), phase,
			coalesce(100 * tuples_done / nullif(tuples_total, 0), 100 * blocks_done / nullif(blocks_total, 0)) || ' %',
			'blocked by process ' || nullif(array_to_string(pg_blocking_pids(pid), ' '), ''))
		FROM pg_stat_activity LEFT JOIN pg_stat_progress_create_index USING (pid) WHERE pid = $backend" 2>/dev/null) &&
		say "  $progress"
}

say() { printf '%s\n' "$label$1"; }
complain() {
	printf 'vecext-adopt: %s\n' "$label$1" >&2
	return 1
}
fail() { complain "$1" || exit 1; }
misuse() { complain "$1 (see vecext-adopt --help)" || exit 2; }

session_objects() {
	cat <<'SQL'
@SQL@
SQL
}

main "$@"
