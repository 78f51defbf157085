#!/usr/bin/env bash
# hnsw_workers.test.sh: the background workers that merge pending rows, with and without a preloaded library.
# They serve every index, and get out of the way of whoever wants a database for himself.
. "$(dirname "$0")/../harness/tap.sh"

settings=(fsync=off jit=off autovacuum=off max_worker_processes=16)
workers="FROM pg_stat_activity WHERE backend_type = 'vecext merge worker'"

# table DATABASE NAME OPTIONS: a table with an hnsw index NAME_v.
table() {
	sql -d "$1" "CREATE EXTENSION IF NOT EXISTS vecext; CREATE TABLE $2 (id int, v vector(32));
		CREATE INDEX $2_v ON $2 USING hnsw (v vector_l2_ops) WITH ($3)" 2>/dev/null
}
insert() { # DATABASE TABLE FIRST LAST
	sql -d "$1" "INSERT INTO $2 SELECT i, ARRAY(SELECT random() FROM generate_series(1, 32) WHERE i > 0)::real[]::vector FROM generate_series($3, $4) i"
}
pending() { sql -d "$1" "SELECT hnsw_pending_rows('$2_v')"; }
# until_at_most LIMIT DATABASE TABLE: waits until no more rows are pending.
until_at_most() {
	wait_until 40 has_at_most "$@"
	at_most "$(pending "$2" "$3")" "$1" "$mode: $2.$3 is merged"
}
has_at_most() { [ "$(pending "$2" "$3")" -le "$1" ]; }

# busy_worker: a worker that has minutes to work in database busy.
busy_worker() {
	insert busy slow "$1" "$1"
	wait_until 40 differs_from 0 sql "SELECT count(*) $workers AND datname = 'busy'"
	is "$(sql "SELECT count(*) $workers AND datname = 'busy'")" 1 "$mode: a worker merges rows of busy"
	at_least "$(pending busy slow)" 1000 "$mode: and has many left"
}

for mode in "not preloaded" preloaded; do
	[ "$mode" != preloaded ] || settings+=(shared_preload_libraries=vecext)
	server_start workers "${settings[@]}"

	# ---- who is served ----

	for database in one two; do
		createdb $database
		for name in a b c; do table $database $name "pending_limit = 50"; done
		for name in a b c; do insert $database $name 1 400; done
	done
	for database in one two; do
		for name in a b c; do until_at_most 100 $database $name; done
	done
	table one flood "pending_limit = 4, ef_construction = 400"
	insert one flood 1 3000
	at_most "$(pending one flood)" 200 "$mode: rows do not come faster than they are merged for long"
	dropdb one
	dropdb two

	# ---- who wants a database for himself, for which PostgreSQL waits five seconds ----

	createdb busy
	table busy slow "m = 100, ef_construction = 1000, pending_limit = 100000"
	insert busy slow 1 4000
	sql -d busy "ALTER INDEX slow_v SET (pending_limit = 2)"
	busy_worker 4001
	ok "$mode: the database is copied beside a worker" createdb --template busy copy
	is "$(sql -d copy "SELECT count(*) FROM hnsw_check('slow_v') WHERE level = 'error'")" 0 "$mode: the copy is sound"
	busy_worker 4002
	ok "$mode: the database is renamed beside a worker" sql "ALTER DATABASE busy RENAME TO other"
	sql "ALTER DATABASE other RENAME TO busy"
	busy_worker 4003
	table busy beside "m = 100, ef_construction = 1000, pending_limit = 2000"
	insert busy beside 1 2000
	ok "$mode: two indexes of a database are merged side by side" \
		wait_until 40 prints t sql "SELECT count(*) >= 2 $workers AND datname = 'busy' AND query LIKE 'merging%'"
	busy_oid=$(sql "SELECT oid FROM pg_database WHERE datname = 'busy'")
	ok "$mode: the database is dropped beside a worker" dropdb busy
	dropdb copy

	# ---- a database that no worker can connect to ----

	createdb closed
	table closed a "pending_limit = 50"
	refused() { grep -c 'not currently accepting connections' "$(server_log workers)"; }
	before=$(refused)
	psql -Xq -d closed >/dev/null 2>&1 <<-'SQL'
		\! psql -Xq -d postgres -c 'ALTER DATABASE closed ALLOW_CONNECTIONS false'
		INSERT INTO a SELECT i, array_fill(i, ARRAY[32])::vector FROM generate_series(1, 55) i;
	SQL
	wait_until 10 differs_from "$before" refused
	sleep 1
	at_least $(($(refused) - before)) 1 "$mode: a worker is started for a closed database"
	at_most $(($(refused) - before)) 3 "$mode: once for each request"
	is "$(grep -c "database $busy_oid does not exist" "$(server_log workers)")" 0 "$mode: none for a dropped one"
	dropdb closed
	server_stop workers
done
is "$(grep -cE 'PANIC|TRAP|signal [0-9]+|server process .* was terminated' "$(server_log workers)")" 0 "no process died"
done_testing
