#!/usr/bin/env bash
# hnsw_helpers_memory.test.sh: a merge that gets no shared memory for its helpers goes on without them.
# A limit on the size of the session's files stands in for a full /dev/shm.
. "$(dirname "$0")/../harness/tap.sh"

[ "$(getconf _NPROCESSORS_ONLN)" -gt 1 ] || skip_all "a merge has no helpers on one processor"
server_start main fsync=off jit=off dynamic_shared_memory_type=posix
# Under the limit, the merge can neither write WAL nor extend the index. So the table is unlogged, and
# VACUUM leaves free slots for all new rows.
insert() { sql "INSERT INTO items SELECT id, ARRAY[id, id % 71]::real[]::vector FROM generate_series($1, $2) id"; }
sql "CREATE EXTENSION vecext; CREATE UNLOGGED TABLE items (id int, v vector(2))"
insert 1 10000
sql "CREATE INDEX items_v ON items USING hnsw (v vector_l2_ops) WITH (m = 4, ef_construction = 16, pending_limit = 100000);
	DELETE FROM items WHERE id > 100"
sql "VACUUM items"

# merge_after STATEMENT: what that session says about helpers, and its errors and warnings.
merge_after() {
	sql -c "$1" -c "SET client_min_messages = debug1" "SELECT hnsw_merge('items_v')" 2>&1 |
		grep -oE 'by shortlists|(ERROR|WARNING|FATAL|PANIC).*' | sort -u
}
insert 101 5600
is "$(merge_after "DO \$\$ BEGIN EXECUTE format('COPY (SELECT WHERE false) TO PROGRAM %L',
	'prlimit --fsize=4096 --pid ' || pg_backend_pid()); END \$\$")" "" "a merge without room calls no helpers, and does not fail"
is "$(sql "SELECT rows, pending_rows FROM hnsw_stats('items_v')")" "5600|0" "it merges every row"
is "$(sql "SELECT count(*) FROM hnsw_check('items_v') WHERE level = 'error'")" 0 "the index is sound"
insert 5601 11100
is "$(merge_after "SELECT")" "by shortlists" "with room, such a merge calls helpers"
done_testing
