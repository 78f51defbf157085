# shellcheck shell=bash
# servers.sh: the private PostgreSQL, and pgvector's in its chroot or from PGVECTOR_BIN. Both have the same settings.

server=$WORK/bench-server
peer_server=$WORK/bench-pgvector
earlier_server=$WORK/bench-before
chroot=build/pgvector

# Measuring in the background would take CPU time, and change the default effort in the middle of a run.
# test/harness/server.sh turns it off too.
export VECEXT__POSTGRES__SETTINGS__VECEXT__MEASURE_RECALL=off

start_server() {
	local settings database
	[ -z "${server_runs:-}" ] || return 0
	say "building the extension and starting a server"
	stage_extension
	test/harness/server.sh remove "$server" 2>/dev/null || true
	server_runs=yes
	[ "$HUGE_PAGES" = no ] || reserve_huge_pages
	mapfile -t settings < <(server_settings)
	test/harness/server.sh start "$server" "${settings[@]}"
	eval "$(test/harness/server.sh env "$server")"
	for database in bench_vecext bench_pgvector; do psql -qc "CREATE DATABASE $database" postgres; done
	[ "$PGVECTOR" != chroot ] || start_chroot
	[ -z "$PGVECTOR_BIN" ] || start_peer_server
}

# In place of the usual server. Its files stay, and the next run opens them.
start_kept_server() { # DIRECTORY
	stop_servers
	stage_extension
	kept_server=$1
	server_settings | xargs test/harness/server.sh start "$kept_server"
	eval "$(test/harness/server.sh env "$kept_server")"
	psql -qXc '' bench_vecext 2>/dev/null || psql -qXc "CREATE DATABASE bench_vecext" postgres
}

start_peer_server() {
	local host
	say "starting pgvector's server from $PGVECTOR_BIN"
	remove_peer_server
	peer_settings | STAGE_BIN=$PGVECTOR_BIN xargs test/harness/server.sh start "$peer_server"
	host=$(eval "$(test/harness/server.sh env "$peer_server")" && echo "$PGHOST")
	psql -qXh "$host" -c "CREATE DATABASE bench_pgvector" postgres
	PGVECTOR_SERVER="host=$host dbname=bench_pgvector"
}

remove_peer_server() { STAGE_BIN=$PGVECTOR_BIN test/harness/server.sh remove "$peer_server"; }

# Sets earlier_address.
# shellcheck disable=SC2034 # a scenario reads it
start_earlier_server() {
	say "starting the earlier vecext from $BEFORE_BIN"
	remove_earlier_server
	server_settings | STAGE_BIN=$BEFORE_BIN xargs test/harness/server.sh start "$earlier_server"
	earlier_address=$(eval "$(test/harness/server.sh env "$earlier_server")" && echo "host=$PGHOST dbname=postgres")
}

remove_earlier_server() { STAGE_BIN=$BEFORE_BIN test/harness/server.sh remove "$earlier_server"; }

start_chroot() {
	local address
	say "starting pgvector's server in $chroot"
	bench/peer/pgvector-chroot remove "$chroot"
	address=$(peer_settings | xargs bench/peer/pgvector-chroot start "$chroot")
	psql -qXd "$address dbname=postgres" -c "CREATE DATABASE bench_pgvector"
	PGVECTOR_SERVER="$address dbname=bench_pgvector"
}

stop_servers() {
	[ -z "${kept_server:-}" ] || test/harness/server.sh stop "$kept_server"
	kept_server=
	[ -n "${server_runs:-}" ] || return 0
	server_runs=
	test/harness/server.sh remove "$server"
	[ -z "$PGVECTOR_BIN" ] || remove_peer_server
	[ -z "$BEFORE_BIN" ] || remove_earlier_server
	[ "$PGVECTOR" != chroot ] || bench/peer/pgvector-chroot remove "$chroot"
	[ -z "${huge_pages_before:-}" ] || echo "$huge_pages_before" >/proc/sys/vm/nr_hugepages
}

memory_mb() { awk '/^MemTotal/ { print int($2 / 1024) }' /proc/meminfo; }

server_settings() {
	local memory settings
	memory=$(memory_mb)
	settings=(shared_buffers="${SHARED_BUFFERS:-$((memory / 4))MB}" maintenance_work_mem="$((memory / 5))MB"
		effective_cache_size="$((memory / 2))MB" max_wal_size=16GB checkpoint_timeout=1h
		max_parallel_maintenance_workers="$THREADS" autovacuum=off jit=off)
	[ -z "${stock_settings:-}" ] || settings=(shared_buffers="${SHARED_BUFFERS:-128MB}")
	[ "$PRELOAD" = no ] || settings+=(shared_preload_libraries=vecext)
	[ "$HUGE_PAGES" = no ] || settings+=(huge_pages=on)
	printf '%s\n' "${settings[@]}"
}

# The same settings, but for our library.
peer_settings() { server_settings | grep -v preload | tr '\n' ' '; }

# Enough for the shared memory of every server: a quarter of the memory each, and a
# twentieth of that for the rest.
reserve_huge_pages() {
	local size count servers=1
	! has_pgvector || servers=2
	size=$(awk '/^Hugepagesize/ { print $2 / 1024 }' /proc/meminfo)
	count=$(($(memory_mb) * servers * 21 / (4 * 20 * size)))
	huge_pages_before=$(cat /proc/sys/vm/nr_hugepages)
	echo "$count" >/proc/sys/vm/nr_hugepages || fail "HUGE_PAGES=yes needs root"
	[ "$(cat /proc/sys/vm/nr_hugepages)" = "$count" ] || fail "the system has no $count free huge pages"
}

# Whether its server is ours to restart.
can_restart() { [ "$1" != pgvector ] || [ "$PGVECTOR" = chroot ] || [ -z "$PGVECTOR_SERVER" ]; }

# Written out for the client, which calls it between two cold queries. With the
# settings of the time of this call.
restart_command() { # SYSTEM
	local script=$RESULTS/restart-$1.sh stop start
	if [ "$1" = pgvector ] && [ "$PGVECTOR" = chroot ]; then
		stop="bench/peer/pgvector-chroot stop $chroot"
		start="bench/peer/pgvector-chroot start $chroot $(peer_settings)"
	else
		stop="test/harness/server.sh stop $server"
		start="test/harness/server.sh start $server $(server_settings | tr '\n' ' ')"
	fi
	printf '#!/bin/sh\nexport STAGE_BIN=%q\ncd %q && %s && %s >/dev/null\n' "$STAGE_BIN" "$PWD" "$stop" "$start" >"$script"
	chmod +x "$script"
	realpath "$script"
}
