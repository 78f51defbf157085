#!/usr/bin/env bash
# inverted_churn.test.sh: an inverted index stays exact and small beside writers, merges and VACUUM.
. "$(dirname "$0")/inverted/lib.sh"

server_start main fsync=off shared_buffers=4MB deadlock_timeout=100ms "${background_work[@]}"
prepare
for limit in 20 0; do
	new_table 1000 $limit
	ok "limit $limit: searches and checks are right beside writers" mixed_load "$(scaled $((limit > 0 ? 100 : 25)))"
	exact "limit $limit"
done

new_table 2000 20
PGAPPNAME=writer load 1000000 1 "CALL churn(:client_id); SELECT pg_sleep(0.01)" >"$tap_work/writers" 2>&1 &
ok "writers begin" eventually "max(id) > 2100 FROM items"
must -c "DROP INDEX CONCURRENTLY items_v" "CREATE INDEX CONCURRENTLY items_v ON items USING inverted (v) WITH (pending_limit = 5)"
exact "CREATE INDEX CONCURRENTLY"
must "REINDEX INDEX CONCURRENTLY items_v"
exact "REINDEX CONCURRENTLY"
is "$(sql "SELECT count(pg_terminate_backend(pid)) FROM pg_stat_activity WHERE application_name = 'writer'")" 4 "no writer failed meanwhile"
wait

# The other cases count rows and pages, which autovacuum would change at any moment.
server_stop main
server_start main fsync=off shared_buffers=4MB

# Prints a transaction that looks up the index before a REINDEX swaps it, and uses it afterwards.
use_swapped_index() {
	echo "BEGIN; LOCK items IN ACCESS SHARE MODE; SELECT 'items_v'::regclass::oid AS old \\gset"
	eventually "count(*) = 1 FROM pg_stat_activity WHERE state = 'idle in transaction' AND query LIKE '%AS old%'" || return
	sql "REINDEX INDEX CONCURRENTLY items_v" >&2 &
	eventually "to_regclass('items_v_ccold') IS NOT NULL" || return
	echo "SELECT bool_and(sparsevec_idf(v, :old) = sparsevec_idf(v, 'items_v')) FROM items; COMMIT;"
	wait
}
new_table 20
is "$(use_swapped_index | psql -XAtq 2>&1)" t "sparsevec_idf accepts an index that REINDEX CONCURRENTLY has just replaced"

replace_rows() {
	for _ in $(seq "$1"); do
		must -c "DELETE FROM items WHERE id < (SELECT min(id) + 500 FROM items); CALL add_rows(500)" "VACUUM items"
	done
}
new_table 3000
replace_rows 8
settled=$(stats index_bytes)
replace_rows "$(scaled 24)"
at_most "$(stats index_bytes)" "$settled" "replacing all rows again and again takes no more space"
is "$(stats "rows - dead_rows, unlisted_pages")" "3000|0" "and loses no page"

must "DELETE FROM items WHERE id % 2 = 0; CALL add_rows(100)"
like "$(sql -c "SET min_parallel_index_scan_size = 0" "VACUUM (PARALLEL 1, VERBOSE) items" 2>&1)" "launched 1 parallel" "VACUUM runs in parallel"
exact "parallel VACUUM"

worker_merges() {
	new_table 0 100
	must "CALL add_rows(99)"
	is "$(stats pending_rows)" 99 "$1: rows below the limit stay pending"
	must "CALL add_rows(1)"
	ok "$1: a worker merges at the limit" eventually "inverted_pending_rows('items_v') = 0"
}
worker_merges "without a launcher"
server_stop main
server_start main fsync=off shared_preload_libraries=vecext
worker_merges "with a launcher"

server_stop main
server_start main fsync=off max_worker_processes=0 "shared_preload_libraries="
new_table 0 10
must "CALL add_rows(4079)"
is "$(stats "rows, pending_rows")" "4000|79" "without workers, insertions merge at eight times the limit"
at_most "$(stats segments)" 6 "and keep the segments few"
exact "without workers"
must "TRUNCATE items"
must "INSERT INTO items SELECT id, pooled(7) FROM generate_series(1, 70) id"
at_most "$(stats pending_pages)" 80 "long vectors count by their pages"
is "$(grep -E 'ERROR|WARNING|PANIC|signal' "$(server_log main)" | grep -v 'canceling autovacuum task')" "" "the log has no errors"
done_testing
