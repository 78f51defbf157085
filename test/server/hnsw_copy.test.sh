#!/usr/bin/env bash
# hnsw_copy.test.sh: the life of a packed copy. Searches cause it, it follows every change of the index, it keeps
# to its memory, and whatever ends it, searches go on and no segment is left.
STAGE_BIN=$("$(dirname "$0")/../harness/stage_injection.sh" "$(dirname "$0")/../../build/pg-injection") || exit 1
export STAGE_BIN
. "$(dirname "$0")/../harness/tap.sh"
. "$repo/test/server/hnsw/lib.sh"
# shellcheck source=test/server/hnsw/copy.sh
. "$hnsw_dir/copy.sh"

settings=(fsync=off jit=off shared_buffers=128MB)
server_start copy "${settings[@]}"
hnsw_prepare

# ---- searches cause a copy of a large index ----

layout half
hnsw_table 10000
is "$(graph_way)" "pages (copy not built)" "the first search reads pages"
eventually ready copy_state "and makes a worker build the copy"
is "$(graph_way)" copy "the next search uses it"
is "$(graph_way "SET hnsw.use_copy = off")" "pages (copy is off)" "a session can do without"
is "$(sql "SELECT bytes BETWEEN 10000 * 320 AND 2 * 10000 * 320, copy_searches > 0, page_searches = 2
	FROM hnsw_copy_stats('items_v')")" "t|t|t" "the statistics have its size and both kinds of search"
at_least "$(sql "SELECT hnsw_recall('items_v')")" 0.95 "recall"
insert 10001 10300
searched_pending() { searched_state >/dev/null && sql "SELECT hnsw_pending_rows('items_v') < 128"; }
eventually t searched_pending "searches of the copy have pending rows merged early"
copy_is_true "after the worker's merge" 10001

layout lone
hnsw_table 0
insert 1 1200
is "$(graph_way):$(sql "SELECT hnsw_pending_rows('items_v')")" "pages (copy not built):1200" "one search of a small index starts nothing"
eventually ready searched_state "many have its rows merged and copied"

# ---- it follows the index, in every layout ----

variants=(product lone chunks scalar binary rounded halves compact "rounded:pending_limit = 0" "coded:m = 40, ef_construction = 80" "coded:pending_limit = 0"
	"coded:layout = compact, exact = float16")
! in_long_run "further layouts" || variants+=(coded apart half "coded:m = 3")
for variant in "${variants[@]}"; do
	layout "${variant%%:*}"
	hnsw_table 450 "$(sed -n 's/.*://p' <<<"$variant")"
	prewarm
	insert 451 600
	sql "UPDATE items SET id = -id WHERE id % 5 = 0; UPDATE items SET id = -id WHERE id < 0"
	sql -c BEGIN -c "INSERT INTO items SELECT -id, 0, -id, new_value(-id) FROM generate_series(1, 20) AS id" ROLLBACK
	merge
	sql "DELETE FROM items WHERE id % 3 = 0"
	sql "VACUUM items"
	insert 601 750
	merge
	copy_is_true "$variant" 400
done
for name in plain bits sparse; do
	layout $name
	hnsw_table 450
	prewarm
	is "$(copy_state):$(graph_way)" "not for this index:pages (no copy for this index)" "$name stays on pages"
done

# ---- new files ----

layout rounded
hnsw_table 300
pid=$(prewarm && keeper)
for statement in "REINDEX INDEX items_v" "REINDEX INDEX CONCURRENTLY items_v" "VACUUM FULL items" \
	"TRUNCATE items; INSERT INTO items SELECT i, 0, i, new_value(i) FROM generate_series(1, 200) AS i; SELECT hnsw_merge('items_v')"; do
	sql "$statement" >/dev/null
	is "$(graph_way)" "pages (copy not built)" "${statement%%;*} leaves the copy behind"
	pid=$(prewarm && keeper)
	copy_is_true "${statement%%;*}"
	eventually 1 "segments $pid" "${statement%%;*}: the old segment is freed"
done
sql -c BEGIN -c "TRUNCATE items" ROLLBACK
copy_is_true "after a TRUNCATE that was rolled back"
is "$(sql -c BEGIN -c "REINDEX INDEX items_v" -c "SELECT FROM hnsw_prewarm('items_v')" -c "TRUNCATE items" -c "TRUNCATE items" \
	-c "SELECT state FROM hnsw_copy_stats('items_v')" ROLLBACK | xargs)" absent "TRUNCATE of a new file drops its copy"
sql "DROP TABLE items"
eventually 0 keepers "the keeper ends after the last index is dropped"
eventually 0 "segments $pid" "no segment is left"
sql "CREATE DATABASE other"
(export PGDATABASE=other && hnsw_prepare && hnsw_table 300 && prewarm)
is "$(keepers)" 1 "another database has a copy"
sql "DROP DATABASE other"
eventually 0 keepers "DROP DATABASE frees it"

# ---- growth, and options ----

layout half
hnsw_table 100 "copy = keep, pending_limit = 100000, ef_construction = 32"
eventually ready searched_state "copy = keep gives a small index a copy"
insert 101 9000
merge
is "$(copy_state)" "not built" "an index that outgrows its copy drops it"
eventually ready searched_state "and gets a larger one"
copy_is_true "after growth" 8800
is "$(sql "ALTER INDEX items_v SET (copy = off)" 2>&1; graph_way; copy_state)" $'pages (copy is off)\noff' "copy = off takes effect at once"
eventually 0 keepers "and frees the copy"
sql "ALTER INDEX items_v RESET (copy)"
sql "DROP TABLE items"
hnsw_table 100 "pending_limit = 0, ef_construction = 32"
insert 101 9000
sql "ALTER INDEX items_v SET (pending_limit = 100)"
prewarm
copy_is_true "an index whose metapage counts too few nodes" 8800

# ---- memory ----

reload vecext.copy_memory 2MB
eventually "no room in vecext.copy_memory" copy_state "a lower limit drops a copy"
is "$(graph_way)" "pages (no room for a copy)" "EXPLAIN says why"
like "$(sql "SELECT hnsw_prewarm('items_v')" 2>&1)" "gets no packed copy: no room in vecext.copy_memory.*needs about [0-9]+ MB" \
	"hnsw_prewarm says what the copy needs"
reload vecext.copy_memory 4MB
layout lone
hnsw_table 1500 "copy = keep, ef_construction = 32"
prewarm
insert 1501 4500
merge
is "$(copy_state)" "no room in vecext.copy_memory" "a copy that cannot grow is dropped, and the merge goes on"
reload vecext.copy_memory 8MB
eventually ready searched_state "a new limit is tried at once"

sql "CREATE TABLE second AS SELECT * FROM items; CREATE INDEX second_v ON second USING hnsw (v vector_l2_ops)"
reload vecext_test.copy_idle_seconds 0
second_state() { sql "SELECT hnsw_prewarm('second_v')" >/dev/null 2>&1 && copy_state second_v; }
is "$(second_state):$(copy_state)" "no room in vecext.copy_memory:ready" "a kept copy does not give way"
reload vecext_test.copy_idle_seconds 600
sql "ALTER INDEX items_v RESET (copy)"
is "$(graph_way):$(second_state):$(copy_state)" "copy:no room in vecext.copy_memory:ready" "nor does one in use"
reload vecext_test.copy_idle_seconds 0
eventually ready second_state "an idle one does"
is "$(copy_state)" "not built" "and is gone"
sql "DROP TABLE second"

sql "DROP INDEX items_v; CREATE INDEX items_v ON items USING hnsw (v vector_l2_ops) WITH (ef_construction = 32)"
reload vecext.copy_memory 4MB
like "$(sql "SELECT hnsw_prewarm('items_v')" 2>&1)" "gets no full packed copy.*A lean one" "a compact index without room says so"
is "$(graph_way)" "lean copy" "and gets a lean copy"
copy_is_true "lean" 4300
reload vecext.copy_memory 16MB
searched_way() { searched_state >/dev/null && graph_way; }
eventually copy searched_way "with more room it gets a full one"
reload vecext.copy_memory 4MB
eventually "lean copy" searched_way "and with less a lean one again"

reload vecext.copy_memory 0
eventually off copy_state "vecext.copy_memory = 0 turns copies off"
reload vecext.copy_memory -1
prewarmed_state() { prewarm 2>/dev/null && copy_state; }
eventually ready prewarmed_state "the default has room"

# The keeper reads mocks of /proc and /sys in the data directory.
machine=$(data_directory)/machine
mock() { # FILE LINE...
	mkdir -p "$(dirname "$machine/$1")"
	printf '%s\n' "${@:2}" >"$machine/new"
	chmod -R a+rwX "$machine"
	mv "$machine/new" "$machine/$1"
}
mock proc/meminfo "MemTotal:        8000000 kB" "MemFree:           10000 kB" "MemAvailable:     400000 kB"
reload vecext_test.mock_machine 1
eventually "memory is short" copy_state "a copy is dropped when the machine runs out of memory"
is "$(prewarmed_state)" "memory is short" "and is not built again meanwhile"
mock proc/meminfo "MemTotal:        8000000 kB" "MemFree:           10000 kB" "MemAvailable:    6000000 kB"
eventually ready prewarmed_state "but afterwards"

# limited_group NAME MEMBERSHIP FOLDER LIMIT_FILE USAGE_FILE CACHE_LABEL NO_LIMIT: FOLDER limits the server.
limited_group() {
	local name=$1 limit=$3/$4 usage=$3/$5 stat=$3/memory.stat mb=1048576
	mock "$limit" $((1000 * mb))
	mock "$usage" $((990 * mb))
	mock "$stat" "shmem $((900 * mb))" "$6 0"
	mock proc/self/cgroup "3:cpu,cpuacct:/elsewhere" "$2"
	eventually "memory is short" copy_state "$name: a full group drops the copy"
	mock "$usage" $((850 * mb))
	is "$(prewarmed_state)" "memory is short" "$name: none is built in the last fifth"
	mock "$stat" "shmem 0" "$6 $((500 * mb))"
	is "$(prewarmed_state)" ready "$name: the page cache counts as free"
	mock "$usage" 0
	mock "$limit" $((161 * mb))
	eventually "no room in vecext.copy_memory" copy_state "$name: the default leaves room for shared buffers"
	mock "$limit" "$7"
	is "$(prewarmed_state)" ready "$name: without a limit there is room"
}
mock sys/fs/cgroup/system/postgres/memory.max max
limited_group "cgroup v2, a parent" 0::/system/postgres sys/fs/cgroup/system memory.max memory.current inactive_file max
limited_group "cgroup v2, memory.high" 0::/system/postgres sys/fs/cgroup/system memory.high memory.current inactive_file max
limited_group "cgroup v1, a container" 4:memory:/docker/1 sys/fs/cgroup/memory memory.limit_in_bytes memory.usage_in_bytes \
	total_active_file 9223372036854771712
reload vecext_test.mock_machine 0

# ---- processes that end ----

pid=$(keeper)
kill "$pid"
eventually "not built" copy_state "a keeper that is stopped drops its copies"
eventually 0 "segments $pid" "and leaves no segment"
pid=$(prewarm && keeper)
kill -KILL "$pid"
eventually "not built" "copy_state 2>/dev/null" "after kill -9 of the keeper the server restarts without copies"
eventually 0 "segments $pid" "and without their segments"
pid=$(prewarm && keeper)
kill_server copy
eventually 0 "segments $pid" "kill -9 leaves no segment"
server_start copy "${settings[@]}" max_worker_processes=0
is "$(graph_way)" "pages (copy not built)" "after the crash searches read pages"
is "$(prewarmed_state)" "no free slot in max_worker_processes" "without a worker there is no copy"
server_stop copy
server_start copy "${settings[@]}" shared_preload_libraries=vecext
sql "ALTER INDEX items_v SET (copy = keep)"
eventually ready searched_state "the preloaded launcher has a copy built"
copy_is_true "preloaded" 4300

# The metapage changes behind the copy's back, as it would under an older library.
server_stop copy
server_start copy "${settings[@]}"
prewarm
sql "SET vecext_test.copy_misses_changes = 1; INSERT INTO items SELECT i, 0, i, new_value(i) FROM generate_series(4501, 4600) AS i;
	SELECT hnsw_merge('items_v')" >/dev/null
is "$(graph_way)" "pages (copy not built)" "a copy that has missed changes is not used"
prewarm
copy_is_true "built again" 4400

if [ -n "$(sql "SELECT current_setting('old_snapshot_threshold', true)")" ]; then
	server_stop copy
	server_start copy "${settings[@]}" old_snapshot_threshold=10
	prewarm
	sql -c "DELETE FROM items WHERE id <= 10" "VACUUM (INDEX_CLEANUP on) items"
	is "$(graph_way)" copy "VACUUM keeps the copy under old_snapshot_threshold"
fi
done_testing
