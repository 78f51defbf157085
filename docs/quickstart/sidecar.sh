#!/usr/bin/env bash
# sidecar.sh: the quickstart's vecextd, over the quickstart's PostgreSQL.
#
# usage: sidecar.sh start STORAGE PORT    with PGHOST, PGPORT, PGUSER of the server
#        sidecar.sh stop STORAGE
#
# Its collections are in the database "demo", or in "api" if a version before 0.3.0 has made that.
# PID and log lie in STORAGE.
set -euo pipefail
repo=$(cd "$(dirname "$0")/../.." && pwd)
storage=$2

running() { [ -e "$storage/vecextd.pid" ] && kill -0 "$(cat "$storage/vecextd.pid")" 2>/dev/null; }
# A pid file may be older than the machine's last start.
is_ours() { running && grep -q vecextd "/proc/$(cat "$storage/vecextd.pid")/cmdline" 2>/dev/null; }
ready() { curl -sf -m 5 -o /dev/null "http://127.0.0.1:$1/readyz"; }

stop() {
	! is_ours || kill -TERM "$(cat "$storage/vecextd.pid")"
	for _ in $(seq 300); do
		is_ours || break
		sleep 0.1
	done
	rm -f "$storage/vecextd.pid"
}

start() {
	local port=$1 database
	stop
	! ready "$port" || { echo "Port $port is in use; VECEXT_PORT=26333 make quickstart takes another." >&2; return 1; }
	database=$(psql -XAtc "SELECT datname FROM pg_database WHERE datname = 'api'" postgres)
	cd "$storage"
	QDRANT__SERVICE__HOST=127.0.0.1 QDRANT__SERVICE__HTTP_PORT=$port \
	QDRANT__SERVICE__GRPC_PORT=$((port + 1)) setsid "$repo/build/cluster/vecextd" \
		--postgres-url "host=$PGHOST port=${PGPORT:-5432} user=${PGUSER:-postgres} dbname=${database:-demo}" \
		>"$storage/vecextd.log" 2>&1 </dev/null &
	echo $! >"$storage/vecextd.pid"
	for _ in $(seq 3000); do
		! ready "$port" || return 0
		running || break
		sleep 0.1
	done
	tail -n 20 "$storage/vecextd.log" >&2
	return 1
}

case $1 in
start) start "$3" ;;
stop) stop ;;
*) sed -n '2,/^set/ { s/^# \{0,1\}//; /^set/!p }' "$0" >&2; exit 2 ;;
esac
