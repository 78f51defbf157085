#!/usr/bin/env bash
# scheduler.test.sh: merges, packed copies and recall curves arrive with default settings, for many indexes in several
# databases, on a standby, and after workers are killed. Meanwhile vecext takes at most half of the worker slots.
# SEED chooses the events of the storms.
. "$(dirname "$0")/../harness/tap.sh"

settings=(fsync=off jit=off autovacuum=on vecext.measure_recall=on)
databases=(one two three)
indexes=100 # in each database
RANDOM=${SEED:-1}

postmaster() { head -n 1 "$(server_data "$1")/postmaster.pid"; }
processes() { pgrep -P "$(postmaster "$1")" -f "^postgres: vecext ${2:-}"; } # SERVER [NAME]
has_no_worker() { ! processes "$1" '.* for database' >/dev/null; }
in_each() { # STATEMENT: prints the sum of its results
	local database count sum=0
	for database in "${databases[@]}"; do
		count=$(sql -d "$database" "$1") || return
		sum=$((sum + count))
	done
	echo $sum
}

# arrives WANT NAME COMMAND...: as `becomes`, with pauses that leave the CPU to workers of low priority.
arrives() {
	local got
	wait_until "${patience:-240}" has_arrived "$1" "${@:3}"
	is "$got" "$1" "$2"
}
has_arrived() { has_settled "$@" || { sleep 1 && false; }; }

# Counts the processes of vecext until the server stops. The list of children is read at once, so no process that has
# ended is counted with its successor.
watch_slots() {
	local parent children child title count
	parent=$(postmaster "$1")
	while read -ra children <"/proc/$parent/task/$parent/children" || [ -e "/proc/$parent" ]; do
		count=0
		for child in "${children[@]}"; do
			read -rd '' title <"/proc/$child/cmdline" && [[ $title == "postgres: vecext"* ]] && ((++count))
		done
		echo $count
		sleep 0.1
	done 2>/dev/null >"$tap_work/slots.$1" &
}
kept_budget() { # SERVER SLOTS
	local most
	most=$(sort -n "$tap_work/slots.$1" | tail -n 1)
	at_most "$most" "$2" "$1: vecext has taken half of the slots at most"
	at_least "$most" 2 "$1: the watch has seen its workers"
}

# Each partition has an hnsw index, and the table `listed` has lists.
create_tables() {
	createdb "$1"
	psql -Xq -v ON_ERROR_STOP=1 -d "$1" >/dev/null <<-SQL || bail_out "no tables in $1"
		CREATE EXTENSION vecext;
		CREATE FUNCTION any_vector() RETURNS vector VOLATILE LANGUAGE sql
			RETURN ARRAY(SELECT random() FROM generate_series(1, 32))::real[]::vector;
		CREATE TABLE items (part int, v vector(32)) PARTITION BY LIST (part);
		SELECT format('CREATE TABLE items_%s PARTITION OF items FOR VALUES IN (%1\$s)', i) FROM generate_series(1, $2) i \\gexec
		CREATE INDEX ON items USING hnsw (v vector_l2_ops) WITH (pending_limit = 16, ef_construction = 32, copy = keep);
		CREATE TABLE listed AS SELECT any_vector()::vector(32) AS v FROM generate_series(1, 200);
		CREATE INDEX listed_v ON listed USING inverted (v vector_l2_ops) WITH (pending_limit = 16);
		CREATE VIEW graphs AS SELECT indexrelid::regclass AS index FROM pg_index
			WHERE indrelid IN (SELECT inhrelid FROM pg_inherits WHERE inhparent = 'items'::regclass) OFFSET 0;
	SQL
}
# insert DATABASE FIRST LAST ROWS [STATEMENT]: so many rows for each of these partitions. The statement runs before the
# commit, while `listed` is locked.
insert() {
	sql -d "$1" "INSERT INTO items SELECT part, any_vector() FROM generate_series($2, $3) part, generate_series(1, $4);
		${5:+LOCK TABLE listed;} INSERT INTO listed SELECT any_vector() FROM generate_series(1, $4); ${5:-}" >/dev/null
}
search() { # DATABASE
	sql -d "$1" "SET enable_sort = off; DO \$\$ DECLARE part regclass; BEGIN
		FOR part IN SELECT inhrelid FROM pg_inherits WHERE inhparent = 'items'::regclass LOOP
			EXECUTE format('SELECT FROM %s ORDER BY v <-> \$1 LIMIT 3', part) USING any_vector();
		END LOOP; END \$\$"
}
unmerged() {
	in_each "SELECT count(*) + (SELECT (pending_rows >= 16)::int FROM inverted_stats('listed_v'))
		FROM graphs WHERE hnsw_pending_rows(index) >= 16"
}
without_copy() { in_each "SELECT count(*) FROM graphs, hnsw_copy_stats(index) WHERE state IS DISTINCT FROM 'ready'"; }
searched_without_copy() { for database in "${databases[@]}"; do search "$database"; done && without_copy; }
without_curve() { in_each "SELECT count(*) FROM unnest('{aimed_0_v_idx,aimed_1_v_idx}'::regclass[]) i, hnsw_recall_stats(i) WHERE stale"; }

# storm NAME: inserts, searches and locks in random order, while workers and the launcher are terminated.
storm() {
	local database first victims
	for _ in $(seq "$(scaled 25)"); do
		database=${databases[RANDOM % 3]} first=$((RANDOM % indexes + 1))
		insert "$database" $first $((first + 20 < indexes ? first + 20 : indexes)) $((16 + RANDOM % 16))
		case $((RANDOM % 4)) in
		0) search "$database" ;;
		1) sql -d "$database" "BEGIN; ALTER INDEX items_${first}_v_idx SET TABLESPACE pg_default; SELECT FROM pg_sleep(0.2); COMMIT" >/dev/null ;;
		*)
			mapfile -t victims < <(processes main)
			((${#victims[@]} == 0)) || kill "${victims[RANDOM % ${#victims[@]}]}" 2>/dev/null
			;;
		esac
	done
	arrives 0 "$1: all rows are merged after a storm" unmerged
	arrives 0 "$1: and all indexes get a copy" searched_without_copy
}

# ---- without preloading ----

server_start main "${settings[@]}"
watch_slots main
for database in "${databases[@]}"; do create_tables "$database" $indexes; done
for database in "${databases[@]}"; do insert "$database" 1 $indexes 40; done
arrives 0 "300 indexes in three databases are merged" unmerged
insert one 1 1 20 "SELECT pg_sleep(1)"
arrives 0 "a job that meets a lock is tried again" unmerged
for database in "${databases[@]}"; do search "$database"; done
arrives 0 "one search of each gets it a copy" without_copy
for database in "${databases[@]}"; do
	sql -d "$database" "CREATE TABLE aimed (part int, v vector(32)) PARTITION BY LIST (part);
		CREATE TABLE aimed_0 PARTITION OF aimed FOR VALUES IN (0); CREATE TABLE aimed_1 PARTITION OF aimed DEFAULT;
		INSERT INTO aimed SELECT i % 2, any_vector() FROM generate_series(1, 2200) i;
		CREATE INDEX aimed_v ON aimed USING hnsw (v vector_l2_ops) WITH (target_recall = 0.9, ef_construction = 32)"
done
storm "not preloaded"
arrives 0 "the curves have arrived meanwhile" without_curve
ok "the workers end" wait_until 120 has_no_worker main
kept_budget main 4

# The launcher stands still, so that the kill loses all requests.
launcher=$(processes main launcher)
kill -STOP "$launcher"
for database in "${databases[@]}"; do insert "$database" 1 $indexes 20; done
is "$(unmerged)" 303 "rows wait while the launcher stands"
kill -KILL "$launcher"
wait_until 120 has_ended "$launcher"
wait_until 120 differs_from "" processes main launcher
wait_until 120 quietly sql "SELECT 1"
arrives 0 "after a crash they are merged without a new request" unmerged

# ---- on a standby ----

server_standby standby main "${settings[@]}"
watch_slots standby
arrives 0 "a standby builds 300 copies" searched_without_copy
use main
for database in "${databases[@]}"; do insert "$database" 1 1 600; done
arrives 0 "the primary merges more rows" unmerged
wait_for_replay main standby
searches_in_copies() {
	for database in "${databases[@]}"; do
		sql -d "$database" "SET enable_sort = off; EXPLAIN ANALYZE SELECT FROM items_1 ORDER BY v <-> (SELECT any_vector()) LIMIT 3"
	done | { grep -c 'Graph: copy' || true; }
}
arrives 3 "and the standby's copies follow in all databases" searches_in_copies
kept_budget standby 4
use main
kill -STOP "$(processes main launcher)"
insert two 1 5 20
wait_for_replay main standby
sql "SELECT pg_promote(true, 300)" >/dev/null
arrives 0 "after a promotion it merges what the primary has left" unmerged
kill -CONT "$(processes main launcher)"
server_stop standby

# ---- preloaded, with one slot for all jobs ----

server_stop main
server_start main "${settings[@]}" shared_preload_libraries=vecext max_worker_processes=4
watch_slots main
storm "one slot"
# This expression would take the recall worker an hour.
sql -d one "CREATE FUNCTION slow(v vector) RETURNS vector IMMUTABLE LANGUAGE plpgsql AS
	\$\$ BEGIN PERFORM pg_sleep(0.05) WHERE current_setting('track_counts') = 'off'; RETURN v; END \$\$;
	CREATE TABLE slow AS SELECT any_vector() AS v FROM generate_series(1, 4000);
	CREATE INDEX ON slow USING hnsw ((slow(v)::vector(32)) vector_l2_ops) WITH (target_recall = 0.9, ef_construction = 32)"
measuring() { sql "SELECT count(*) FROM pg_stat_activity WHERE backend_type = 'vecext recall worker' AND wait_event = 'PgSleep'"; }
arrives 1 "a long measurement has the slot" measuring
insert two 1 10 20
patience=60 arrives 0 "it gives way to merges" unmerged
arrives 1 "and begins again afterwards" measuring
sql -d one "DROP TABLE slow"
kept_budget main 2

# ---- more requests than the queue has entries ----

databases=(crowd)
create_tables crowd 1100
launcher=$(processes main launcher)
kill -STOP "$launcher"
insert crowd 1 1100 16
kill -CONT "$launcher"
arrives 0 "1,100 indexes are merged, although the queue has overflowed" unmerged

# ---- a job that always fails ----

sql -d three "CREATE FUNCTION broken(v vector) RETURNS vector IMMUTABLE LANGUAGE plpgsql AS
	\$\$ BEGIN IF current_setting('track_counts') = 'off' THEN RAISE 'always broken'; END IF; RETURN v; END \$\$;
	CREATE TABLE broken AS SELECT any_vector() AS v FROM generate_series(1, 1100);
	CREATE INDEX ON broken USING hnsw ((broken(v)::vector(32)) vector_l2_ops) WITH (target_recall = 0.9, ef_construction = 32)"
failures() { grep -c 'ERROR:  always broken' "$(server_log main)"; }
has_failed_twice() { (($(failures) >= 2)); }
ok "a job that fails is tried again" wait_until 120 has_failed_twice
sql -d three "REINDEX INDEX aimed_0_v_idx"
databases=(three)
arrives 0 "and does not keep others from their turn" without_curve

# ---- too few slots ----

server_stop main
server_start main "${settings[@]}" max_worker_processes=4 max_logical_replication_workers=0
sql -d three "CREATE TABLE spread WITH (parallel_workers = 4) AS SELECT generate_series(1, 5000) AS i"
PGAPPNAME=holder psql -Xq -d three -c "SET max_parallel_workers_per_gather = 4; SET parallel_setup_cost = 0; SET parallel_tuple_cost = 0;
	SET min_parallel_table_scan_size = 0" -c "SELECT count(pg_sleep(600)) FROM spread" >/dev/null 2>&1 &
arrives 4 "a parallel query has all slots" sql "SELECT count(*) FROM pg_stat_activity WHERE backend_type = 'parallel worker'"
insert three 1 1 20
sql "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE application_name = 'holder'" >/dev/null
arrives 0 "rows that came meanwhile are merged afterwards" unmerged

server_stop main
server_start main "${settings[@]}" max_worker_processes=3
insert three 1 1 40
ok "the log says when there are too few slots" grep -q 'no background work, because max_worker_processes is 3' "$(server_log main)"
done_testing
