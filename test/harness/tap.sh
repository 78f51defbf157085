# tap.sh: what a test script in shell needs. Sourced by test/server/*.test.sh.
#
# A test script is an executable file test/server/NAME.test.sh that prints TAP
# (https://testanything.org): one "ok" or "not ok" line for each case and a plan
# at the end. test/harness/run_all runs it, as test/suites.tsv says, under a time
# limit and counts the lines; a script that dies before its plan counts as one
# more failure. Run alone: `make all && test/server/NAME.test.sh`. An outline:
#
#     #!/usr/bin/env bash
#     # vacuum.test.sh: what this protects.
#     . "$(dirname "$0")/../harness/tap.sh"
#     server_start primary autovacuum=off
#     sql "CREATE EXTENSION vecext"
#     is "$(sql "SELECT vector_dims('[1,2]')")" 2 "a vector knows its length"
#     server_crash primary; server_start primary
#     ok "the server comes back" sql "SELECT 1"
#     done_testing
#
# Servers live in build/check/SCRIPT/NAME, are made afresh for each run, and are
# removed when the script ends. The server that was started last is the one that
# sql talks to; `use NAME` turns to another. A crash in a server's log fails the script.
#
# VECEXT_TEST_SCALE multiplies the length of soaks: see scaled(). VECEXT_TEST_LONG=yes
# adds the slow variants of cases: see in_long_run().
set -uo pipefail

tap_script=${tap_script:-$(basename "$0" .test.sh)}
repo=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
harness=$repo/test/harness
tap_work=$repo/build/check/$tap_script${TAP_WORK_SUFFIX:-}
. "$harness/ports.sh"
. "$harness/cache.sh"
. "$harness/wait.sh"
. "$harness/faults.sh"
. "$harness/no_cloud.sh"
. "$harness/server_settings.sh"
tap_cases=0
tap_failures=0
tap_finished=no
tap_servers=()

if [ -z "${STAGE_BIN:-}" ]; then
	STAGE_BIN=$("$harness/stage.sh" "$repo/build/pg")
	export STAGE_BIN
fi
mkdir -p "$tap_work"
export TAP_FAULTS=$tap_work/faults TAP_PID=$$
rm -f "$TAP_FAULTS"
tap_stderr=$(stat -L -c %d:%i /proc/self/fd/2)
trap tap_cleanup EXIT

tap_cleanup() {
	local name
	for name in ${tap_servers[@]+"${tap_servers[@]}"}; do
		if [ "$tap_failures" != 0 ] || [ "$tap_finished" = no ]; then
			tail -n 50 "$(server_log "$name")" 2>/dev/null | sed "s/^/# $name: /"
		fi
		"$harness/server.sh" finish "$tap_work/$name"
	done
	[ ! -s "$TAP_FAULTS" ] || { cat "$TAP_FAULTS"; exit 1; }
}

# ---- cases ----

# tap_case pass|fail NAME: the one place that prints results.
tap_case() {
	tap_cases=$((tap_cases + 1))
	if [ "$1" = pass ]; then
		echo "ok $tap_cases - $2"
	else
		tap_failures=$((tap_failures + 1))
		echo "not ok $tap_cases - $2"
	fi
	[ "$1" = pass ]
}

# ok NAME COMMAND...: passes if the command succeeds; else shows its output.
ok() {
	local name=$1 output
	shift
	if output=$("$@" 2>&1); then tap_case pass "$name"; else tap_case fail "$name"; diag "$output"; fi
}

# fails NAME COMMAND...: passes if the command fails.
fails() {
	local name=$1 output
	shift
	if output=$("$@" 2>&1); then tap_case fail "$name"; diag "$output"; else tap_case pass "$name"; fi
}

# is GOT WANT NAME
is() {
	if [ "$1" = "$2" ]; then tap_case pass "$3"; else tap_case fail "$3"; diag "got:  $1"; diag "want: $2"; fi
}

# no_rows [psql options] STATEMENT NAME: the statement succeeds, and returns no row.
no_rows() {
	local rows
	rows=$(sql "${@:1:$#-1}" && echo end) || rows="the statement failed"
	is "${rows%end}" "" "${*: -1}"
}

# becomes WANT NAME COMMAND...: passes once the command prints that, within a minute. It must not fail before.
becomes() {
	local got
	wait_until 60 has_settled "$1" "${@:3}"
	is "$got" "$1" "$2"
}
has_settled() { got=$("${@:2}") || { got="failure: $got"; return 0; }; [ "$got" = "$1" ]; }

# builds NAME COMMAND...: a case that ends the script if it fails.
builds() {
	"${@:2}" >"$tap_work/build.log" 2>&1 || bail_out "$1 does not build$(echo && diag "$(tail -n 28 "$tap_work/build.log")")"
	tap_case pass "$1 builds"
}

# like GOT REGEX NAME: REGEX is bash's extended one.
like() {
	if [[ $1 =~ $2 ]]; then tap_case pass "$3"; else tap_case fail "$3"; diag "got:  $1"; diag "want: $2"; fi
}

# at_least GOT LEAST NAME, at_most GOT MOST NAME: numbers, decimal fractions allowed.
at_least() { bounded "$1" "at least" ">=" "$2" "$3"; }
at_most() { bounded "$1" "at most" "<=" "$2" "$3"; }
bounded() { # GOT WORDS OPERATOR BOUND NAME
	if awk -v a="$1" -v b="$4" "BEGIN { exit !(a ~ /^[-+0-9.eE]+\$/ && a + 0 $3 b + 0) }"; then
		tap_case pass "$5 ($1)"
	else
		tap_case fail "$5"; diag "got:      $1"; diag "$2: $4"
	fi
}

# A misspelt check would else be none. bash calls this in a process of its own.
command_not_found_handle() {
	echo "not ok - no command $*" >&2
	return 127
}

# adopt NAME COMMAND...: a program that prints TAP; its cases become ours.
adopt() {
	local name=$1 line output=$tap_work/$1.log status failures=$tap_failures
	"${@:2}" >"$output" 2>&1
	status=$?
	while IFS= read -r line; do
		case $line in
		"ok "*) tap_case pass "$name: ${line#*- }" ;;
		"not ok "*) tap_case fail "$name: ${line#*- }" ;;
		"Bail out!"*) tap_case fail "$name: $line" ;;
		"1.."*) continue ;;
		*) echo "# ${line#\# }" ;;
		esac
	done <"$output"
	[ "$failures" = "$tap_failures" ] || status=0 # its failed cases explain it
	is "$(grep -c -m 1 '^1\.\.[1-9]' "$output") plan, status $status" "1 plan, status 0" "$name ran to its end"
}

diag() { printf '%s\n' "$*" | sed 's/^/#   /'; }
note() { printf '%s\n' "$*" | sed 's/^/# /'; }

# skip NAME REASON: a case that cannot be had here; counted apart, never silently.
skip() {
	tap_cases=$((tap_cases + 1))
	echo "ok $tap_cases - $1 # SKIP $2"
}

skip_all() {
	echo "1..0 # SKIP $*"
	tap_finished=yes
	exit 0
}

bail_out() {
	echo "Bail out! $*"
	exit 1
}

done_testing() {
	echo "1..$tap_cases"
	tap_finished=yes
	[ "$tap_failures" = 0 ]
}

# scaled N: N times the scale of this run.
scaled() { echo $(($1 * ${VECEXT_TEST_SCALE:-1})); }

# in_long_run NAME: true if the slow variants of cases are to run.
in_long_run() {
	[ -z "${VECEXT_TEST_LONG:-}" ] || return 0
	note "left to make check-long: $1"
	return 1
}

# ---- servers ----

# build_sidecar: unless VECEXTD names one, or run_all has built it.
build_sidecar() {
	[ -z "${VECEXTD:-}${VECEXTD_BUILT:-}" ] || return 0
	make -s -C "$repo" cluster >"$tap_work/build.log" 2>&1 || { tail -n 40 "$tap_work/build.log"; bail_out "the sidecar does not build"; }
}

# own_stage: a PostgreSQL for this script alone, whose files it may change.
own_stage() { STAGE_BIN=$("$harness/stage.sh" "$tap_work/pg") || bail_out "PostgreSQL cannot be staged"; }

# server_start NAME [setting=value ...]: a new server, or one stopped before in
# this script. The settings override those of server_settings.sh.
server_start() {
	local name=$1
	shift
	if [[ " ${tap_servers[*]-} " != *" $name "* ]]; then
		"$harness/server.sh" remove "$tap_work/$name"
		tap_servers+=("$name")
	fi
	"$harness/server.sh" start "$tap_work/$name" "${server_settings[@]}" "$@" || bail_out "server $name does not start"
	use "$name"
}

# server_standby NAME OF [setting=value ...]: a streaming standby of OF.
server_standby() {
	local name=$1 of=$2
	shift 2
	[[ " ${tap_servers[*]-} " != *" $name "* ]] || check_log "$(server_log "$name")"
	"$harness/server.sh" remove "$tap_work/$name"
	tap_servers+=("$name")
	"$harness/server.sh" clone "$tap_work/$name" "$tap_work/$of" || bail_out "cannot clone $of"
	server_start "$name" "$@"
}

server_stop() { "$harness/server.sh" stop "$tap_work/$1" "${2:-fast}"; }
server_crash() { server_stop "$1" immediate; }
server_data() { echo "$("$harness/server.sh" where "$tap_work/$1")/data"; }
server_log() { echo "$("$harness/server.sh" where "$tap_work/$1")/log"; }
use() { eval "$("$harness/server.sh" env "$tap_work/$1")"; }

# sql [psql options] STATEMENT: unaligned rows, stops at the first error. An error fails the script,
# unless the caller shows that it expects one by redirecting the standard error.
sql() {
	psql -XAtq -v ON_ERROR_STOP=1 "${@:1:$#-1}" -c "${@: -1}" && return
	local status=$?
	[ "$(stat -L -c %d:%i /proc/self/fd/2)" != "$tap_stderr" ] || report_fault "a statement failed" "${*: -1}"
	return $status
}

# sqlstate STATEMENT: prints 00000, or the SQLSTATE of its error.
sqlstate() {
	local output
	if output=$(sql -v VERBOSITY=sqlstate "$1" 2>&1); then echo 00000; else sed -n 's/^ERROR:  //p' <<<"$output" | head -1; fi
}

# wait_for_replay PRIMARY STANDBY: until the standby shows what the primary has.
wait_for_replay() {
	local lsn
	use "$1"
	lsn=$(sql "SELECT pg_current_wal_lsn()")
	use "$2"
	wait_until 300 prints t sql "SELECT pg_last_wal_replay_lsn() >= '$lsn'" || bail_out "standby $2 does not reach $lsn"
}
