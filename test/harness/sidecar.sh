#!/usr/bin/env bash
# sidecar.sh: a throw-away vecextd with its own PostgreSQL, for tests and benchmarks.
#
# usage: sidecar.sh start DIR PORT [VARIABLE=VALUE ...]   waits until it is ready; gRPC
#                                                         is served on PORT + 10000
#        sidecar.sh stop DIR                              and removes DIR; fails after a crash
#        sidecar.sh pid DIR                               the sidecar's process
#        sidecar.sh log DIR                               the file of its log
#        sidecar.sh socket DIR                            the PostgreSQL's directory for psql -h
#
# DIR holds the log and ./storage. The variables are vecextd's own (QDRANT__...,
# VECEXT__...). STAGE_BIN (stage.sh) names the PostgreSQL to use; build/cluster/vecextd
# must have been built, or the program that VECEXTD names. One with TLS is asked whether it
# is ready with SCHEME=https, and with CERTIFICATE and KEY where it wants to know its clients.
set -euo pipefail
. "$(dirname "$0")/place.sh"
. "$(dirname "$0")/faults.sh"
. "$(dirname "$0")/wait.sh"
. "$(dirname "$0")/no_cloud.sh"
repo=$(cd "$(dirname "$0")/../.." && pwd)
command=$1
dir=$(place "$2")

is_ready() {
	local identity=()
	[ -z "${CERTIFICATE:-}" ] || identity=(--cert "$CERTIFICATE" --key "$KEY")
	[ "$(curl -sk -m 5 ${identity[@]+"${identity[@]}"} -o /dev/null -w '%{http_code}' "${SCHEME:-http}://127.0.0.1:$1/readyz")" = 200 ]
}

# A run that was killed can leave its vecextd behind. That is no fault of this run.
end_leftover() {
	local pid
	[ -e "$dir/parent" ] && [ "$(<"$dir/owner")" != "${TAP_PID:-}" ] || return 0
	pid=$(<"$dir/pid")
	[ ! "/proc/$pid/cwd" -ef "$dir" ] || { kill -TERM "$pid" && wait_until 120 has_ended "$(<"$dir/parent")"; }
	find "$dir" -mindepth 1 -delete
}

# check_end ALLOWED: the last process has ended with a status that matches this expression, and without
# a crash in its log. It has no status if it was killed together with its parent.
check_end() {
	local status
	[ -e "$dir/parent" ] || return 0
	if ! wait_until 120 has_ended "$(<"$dir/parent")"; then
		kill -KILL "$(<"$dir/pid")"
		report_fault "vecextd in $dir did not end" "$(tail -n 20 "$dir/vecextd.log")" || return
	fi
	rm "$dir/parent"
	status=$(cat "$dir/status" 2>/dev/null) || status=0
	check_log "$dir/vecextd.log" || return
	[[ $status =~ ^($1)$ ]] || report_fault "vecextd in $dir ended with status $status" "$(tail -n 20 "$dir/vecextd.log")"
}

start() {
	local port=$1 parent
	shift
	chmod 755 "$dir"
	cd "$dir"
	end_leftover
	check_end '0|137' # a test may have killed it to restart it
	rm -f status
	echo "${TAP_PID:-}" >owner
	env VECEXT__POSTGRES__BIN_DIR="$STAGE_BIN" QDRANT__SERVICE__HOST=127.0.0.1 QDRANT__SERVICE__HTTP_PORT="$port" \
		QDRANT__SERVICE__GRPC_PORT="$((port + 10000))" "$@" setsid bash -c '"$0" & echo $! >pid; wait $!; echo $? >status' \
		"${VECEXTD:-$repo/build/cluster/vecextd}" >"$dir/vecextd.log" 2>&1 </dev/null &
	parent=$!
	echo "$parent" >parent
	wait_until 300 ended_or "$parent" is_ready "$port" && [ ! -e status ] && return
	echo "sidecar.sh: vecextd did not become ready" >&2
	tail -n 20 "$dir/vecextd.log" >&2
	[ ! -e status ] || check_end '1|101' # a test may expect a refusal
	return 1
}

stop() {
	end_leftover
	[ -e "$dir/pid" ] || return 0
	trap 'rm -rf "$dir"' EXIT
	[ -e "$dir/status" ] || kill -TERM "$(<"$dir/pid")" 2>/dev/null || true
	check_end 0
}

case $command in
start)
	start "${@:3}"
	[ -z "${LOOK_ALIKES:-}" ] || [ ! -d "$dir/storage/postgres/socket" ] ||
		"$repo/test/harness/look_alikes.sh" "host=$dir/storage/postgres/socket port=5432 user=postgres dbname=postgres"
	;;
stop) stop ;;
pid) cat "$dir/pid" ;;
log) echo "$dir/vecextd.log" ;;
socket) echo "$dir/storage/postgres/socket" ;;
*) sed -n '2,/^set/ { s/^# \{0,1\}//; /^set/!p }' "$0" >&2; exit 2 ;;
esac
