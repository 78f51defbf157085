#!/usr/bin/env bash
# placement.test.sh: cached and pinned indexes are loaded and kept, stand in nobody's way, and are
# reported as they are. Maintenance leaves searched pages in shared buffers.
. "$(dirname "$0")/../harness/tap.sh"

settings=(fsync=off jit=off shared_buffers=8MB max_parallel_workers_per_gather=0)
preloaded=("${settings[@]}" shared_preload_libraries=vecext)
pinned_room=$((8 * 1024 * 1024 * 3 / 4))

answers() { becomes "$2" "$3" sql "$1"; } # QUERY WANT NAME
is_loaded() { answers "SELECT placement_state, buffered_bytes = bytes FROM relation_memory('$1')" "loaded|t" "$2"; }
buffered() { sql "SELECT buffered_bytes FROM relation_memory('$1')"; }
workers="SELECT count(*) FROM pg_stat_activity WHERE backend_type IN ('vecext loader', 'vecext placement keeper')"

# forget SERVER RELATION: the kernel drops this one file from its cache.
forget() {
	local file
	file=$(server_data "$1")/$(sql "SELECT pg_relation_filepath('$2')")
	dd of="$file" oflag=nocache conv=notrunc,fdatasync count=0 status=none
}
restart() {
	server_stop main
	server_start main "$@"
}
flood() { sql "SELECT pg_prewarm('filler') FROM generate_series(1, $1)" >/dev/null; }

server_start main "${settings[@]}"
sql "CREATE EXTENSION vecext; CREATE EXTENSION pg_prewarm; CREATE EXTENSION pg_buffercache;
	SELECT FROM setseed(0.5);
	CREATE FUNCTION any_vector(dims int) RETURNS vector VOLATILE LANGUAGE sql
		RETURN ARRAY(SELECT random() FROM generate_series(1, dims))::real[]::vector;
	CREATE TABLE filler AS SELECT repeat('x', 1000) FROM generate_series(1, 14000);
	CREATE TABLE small AS SELECT any_vector(32)::vector(32) AS v, any_vector(32)::sparsevec(32) AS s FROM generate_series(1, 1000);
	CREATE TABLE large AS SELECT id, any_vector(600)::vector(600) AS v FROM generate_series(1, 3000) id;
	CREATE INDEX small_v ON small USING hnsw (v vector_l2_ops);
	CREATE INDEX large_v ON large USING hnsw (v vector_l2_ops) WITH (ef_construction = 32, layout = inline)" >/dev/null || bail_out "no tables"

# ---- the option, without preloading ----

is "$(sqlstate "ALTER INDEX small_v SET (placement = warm)")" 22023 "an unknown placement is refused"
is "$(sql "SELECT placement, placement_state IS NULL FROM hnsw_stats('small_v')")|$(sql "$workers")" "cold|t|0" \
	"an index is cold by default, and needs no worker"
restart "${settings[@]}"
is "$(sql "BEGIN; ALTER INDEX small_v SET (placement = cached);
	SELECT string_agg(mode, ',') FROM pg_locks WHERE relation IN ('small'::regclass, 'small_v'::regclass); COMMIT" 2>&1)" \
	ShareUpdateExclusiveLock "a change blocks no search, and asks for no REINDEX"
is_loaded small_v "the change loads the index"
sql "CREATE INDEX small_s ON small USING inverted (s) WITH (placement = cached)"
is_loaded small_s "an inverted index is loaded after its build"
sql "REINDEX INDEX CONCURRENTLY small_v"
is_loaded small_v "REINDEX loads the new file"
restart "${settings[@]}"
is "$(sql "SELECT placement_state, buffered_bytes FROM relation_memory('small_v')")" "waiting|0" "after a start it waits"
sql "SELECT FROM small ORDER BY v <-> (SELECT any_vector(32)) LIMIT 1" >/dev/null
is_loaded small_v "until its first use"
is_loaded small_s "which loads the database's other indexes too"

# ---- what the functions see ----

forget main large_v
is "$(sql "SELECT node_pages_buffered, node_pages_cached FROM hnsw_stats('large_v')")" "0|0" "a cold index is not in memory"
at_most "$(sql "SELECT (buffered_bytes + cached_bytes)::float8 / bytes FROM relation_memory('large_v')")" 0.15 \
	"and hnsw_stats does not bring it there"
is "$(sql "SELECT node_pages_buffered = node_pages AND upper_pages_buffered = upper_pages FROM hnsw_stats('small_v')")" t \
	"hnsw_stats counts each part"
is "$(sql "SELECT placement, buffered_bytes = index_bytes FROM inverted_stats('small_s')")" "cached|t" "inverted_stats has the totals"
is "$(buffered large_v)" "$(sql "SELECT count(*) * 8192 FROM pg_buffercache
	WHERE relfilenode = pg_relation_filenode('large_v') AND relforknumber = 0")" "pg_buffercache agrees"
is "$(sql "SELECT relation_memory(0) IS NULL, (relation_memory('pg_tables')).bytes")" "t|0" "what has no file has no bytes"
sql "CREATE ROLE stranger"
sql "CREATE TABLE halved WITH (fillfactor = 80) AS SELECT generate_series(1, 20000) AS id; DELETE FROM halved WHERE id <= 10000"
free_share() {
	sql "VACUUM halved"
	sql "SELECT round(relation_free_bytes('halved')::numeric / pg_relation_size('halved'), 1)"
}
becomes 0.4 "deleted rows leave free bytes, and the fillfactor leaves none" free_share
is "$(sql "SELECT relation_free_bytes(0) IS NULL, relation_free_bytes('pg_tables')")" "t|0" "what has no file has no free bytes"
is "$(sqlstate "SET ROLE stranger; SELECT relation_free_bytes('halved')")" 42501 "a stranger does not see them"
is "$(sqlstate "SET ROLE stranger; SELECT relation_memory('large')")" 42501 "only the owner may look"
is "$(sqlstate "SET ROLE stranger; SELECT reuse_buffers('large')")" 42501 "only a reader may reuse buffers"

# ---- more than fits ----

# The loader takes all free buffers. So a later read may evict one of the few pages that only shared buffers had.
in_memory="SELECT placement_state, buffered_bytes + cached_bytes > 0.98 * bytes FROM relation_memory('large_v')"
sql "$in_memory" >/dev/null # reads its catalog pages now
sql "ALTER INDEX large_v SET (placement = cached)"
answers "$in_memory" "loaded|t" \
	"what shared buffers cannot hold goes to the kernel's cache"
is_loaded small_v "without evicting other pages"
sql "ALTER INDEX large_v SET (placement = pinned)"
answers "SELECT placement_state, buffered_bytes >= $pinned_room FROM relation_memory('large_v')" "does not fit|t" \
	"a pinned index gets three quarters of shared buffers"
ok "and the log says so" grep -q 'pinned index "large_v" does not fit: 768 of its' "$(server_log main)"
ok "other reads still get buffers" flood 1
sql "ALTER INDEX small_v SET (placement = pinned)"
answers "SELECT placement_state FROM relation_memory('small_v')" "does not fit" "a second one finds no room"
sql "ALTER INDEX large_v RESET (placement)"
is_loaded small_v "until the first becomes cold"

# ---- pinned ----

flood 1
answers "SELECT min(usagecount) >= 4 FROM pg_buffercache WHERE relfilenode = pg_relation_filenode('small_v') AND relforknumber = 0" \
	t "pinned pages count as heavily used, though the clock has turned"
flood 10
is_loaded small_v "a pinned index is in shared buffers after a flood"
is "$(buffered small_s)" 0 "which has evicted a cached one"
answers "SELECT count(*) FROM pg_stat_activity a LEFT JOIN pg_locks l USING (pid)
	WHERE backend_type LIKE 'vecext%' AND (backend_xmin IS NOT NULL OR l.pid IS NOT NULL)" 0 "it holds no lock and no xmin"
createdb other
sql -d other "CREATE EXTENSION vecext; CREATE TABLE t AS SELECT '[1,2]'::vector(2) AS v;
	CREATE INDEX t_v ON t USING ivfflat (v) WITH (placement = pinned)" 2>/dev/null
PGDATABASE=other is_loaded t_v "an ivfflat index of another database is pinned"
ok "its table can be emptied" sql -d other "TRUNCATE t"
PGDATABASE=other is_loaded t_v "after which the new file is pinned"
ok "its database can be dropped" dropdb other

# ---- preloaded, and on a standby ----

restart "${preloaded[@]}"
is_loaded small_v "a start loads a pinned index"
is_loaded small_s "and a cached one"
keeper="FROM pg_stat_activity WHERE backend_type = 'vecext placement keeper'"
for time in first second; do
	# A spare keeper may show up for a moment, and end by itself.
	old=$(sql "SELECT pid $keeper ORDER BY backend_start LIMIT 1")
	sql "SELECT pg_terminate_backend($old)" >/dev/null
	answers "SELECT count(*) $keeper AND pid <> $old" 1 "the $time keeper that is terminated gets a successor"
done
server_standby standby main "${preloaded[@]}"
is_loaded small_v "a standby's start loads a pinned index"
is_loaded small_s "and a cached one"
use main
sql "REINDEX INDEX small_v"
wait_for_replay main standby
sql "SELECT FROM small ORDER BY v <-> (SELECT any_vector(32)) LIMIT 1" >/dev/null
is_loaded small_v "it follows a REINDEX"
flood 3
forget standby small_s
is "$(sql "SELECT buffered_bytes + cached_bytes FROM relation_memory('small_s')")" 0 "a cached index can leave its memory"
sql "SELECT pg_promote()" >/dev/null
answers "SELECT buffered_bytes + cached_bytes = bytes FROM relation_memory('small_s')" t "promotion loads it again"
server_stop standby
use main
sql "DROP INDEX small_s; ALTER INDEX small_v SET (placement = cold)"
restart "${settings[@]}"
sql "ALTER INDEX small_v SET (placement = pinned)"
is_loaded small_v "without preloading, a pinned index is loaded too"
sql "ALTER INDEX small_v SET (placement = cold)"
answers "$workers" 0 "and the workers end when nothing is pinned"
restart "${preloaded[@]}"

# ---- maintenance ----

# kept_after STATEMENT: the share of a searched index that is still in shared buffers.
kept_after() {
	flood 1
	sql "SELECT pg_prewarm('small_v') FROM generate_series(1, 5)" >/dev/null
	sql "$1" >/dev/null
	sql "SELECT buffered_bytes::float8 / bytes FROM relation_memory('small_v')"
}
# Searched pages outlive five turns of the clock, and this causes many more.
read_often() { # CONDITION
	local scan="SELECT vector_norm(v) FROM large WHERE $1"
	echo "COPY ($scan UNION ALL $scan UNION ALL $scan UNION ALL $scan) TO STDOUT"
}
at_most "$(kept_after "$(read_often true)")" 0.1 "plain reads of TOAST evict searched pages"
at_most "$(kept_after "SET vecext.storage_shortcuts = off; $(read_often "reuse_buffers('large')")")" 0.1 \
	"so does reuse_buffers without storage shortcuts"
at_least "$(kept_after "$(read_often "reuse_buffers('large')")")" 0.95 "with reuse_buffers they do not"
at_least "$(kept_after "SELECT hnsw_stats('large_v')")" 0.95 "nor does hnsw_stats"
at_least "$(kept_after "SELECT hnsw_check('large_v')")" 0.95 "nor hnsw_check"
sql "DELETE FROM large WHERE id % 20 = 0"
at_least "$(kept_after "VACUUM large")" 0.95 "nor VACUUM"
is "$(sql "SELECT count(*) FROM hnsw_check('large_v') WHERE level = 'error'")" 0 "which leaves a sound index"
sql "CREATE TABLE wide AS SELECT any_vector(1100)::vector(1100) AS v FROM generate_series(1, 4000);
	CREATE INDEX wide_v ON wide USING hnsw (v vector_l2_ops) WITH (exact = float32, m = 4, ef_construction = 8)"
at_least "$(kept_after "SET hnsw.debug_build_copy = on; SELECT FROM wide ORDER BY v <-> (SELECT any_vector(1100)) LIMIT 1")" 0.95 \
	"the build of a packed copy evicts no searched pages"
sql "DROP TABLE wide"

# ---- the operator's limit ----

limit_pins() { sql -c "LOAD 'vecext'" -c "ALTER SYSTEM SET vecext.pinned_memory = '$1'" "SELECT pg_reload_conf()" >/dev/null; }
logged() { answers "SELECT strpos(pg_read_file('$(server_log main)'), '$1') > 0" t "$2"; }
is "$(sqlstate "SET vecext.pinned_memory = -1")" 55P02 "no session can change vecext.pinned_memory"
limit_pins 1MB
answers "SHOW vecext.pinned_memory" 1MB "a reload can"
sql "ALTER INDEX large_v SET (placement = pinned)"
logged '"large_v" does not fit: 128 of its' "a pinned index gets that much"
answers "SELECT placement_state FROM relation_memory('large_v')" "does not fit" "its state says so"
flood 10
at_most "$(buffered large_v)" $((1024 * 1024)) "a flood evicts the rest"
limit_pins 1TB
answers "SELECT placement_state, buffered_bytes >= $pinned_room FROM relation_memory('large_v')" "does not fit|t" \
	"a higher limit pins more"
limit_pins 0
logged "vecext.pinned_memory: 768 pages are no longer kept" "0 releases all, which was three quarters of shared buffers"
sql "DROP INDEX large_v; ALTER INDEX small_v SET (placement = pinned)"
answers "SELECT placement_state, buffered_bytes + cached_bytes = bytes FROM relation_memory('small_v')" "does not fit|t" \
	"a pinned index is then only cached"
flood 10
is "$(buffered small_v)" 0 "so a flood evicts it"
limit_pins -1
is_loaded small_v "until the limit is lifted"

# ---- huge pages for the buffers in use ----

huge_kilobytes="SELECT substring(pg_read_file('/proc/self/smaps_rollup') FROM 'ShmemPmdMapped: *(\\d+)')::int"
after_flood() { sql "SELECT pg_prewarm('filler'); SELECT sum(length(repeat)) FROM filler; $huge_kilobytes" | tail -n 1; }
has_huge_buffers() { [ "$(after_flood)" -ge 8192 ]; }
shared_mappings() { grep -c /dev/zero "/proc/$(head -n 1 "$(server_data main)/postmaster.pid")/maps"; }
sql "DROP TABLE small, large"
if grep -qsF '[never]' /sys/kernel/mm/transparent_hugepage/enabled || [ ! -e /sys/kernel/mm/transparent_hugepage ] ||
	[ "$(cat /proc/sys/vm/overcommit_memory)" = 2 ] || [ "$(cat /proc/sys/vm/nr_hugepages)" != 0 ] ||
	! printf '6.1\n%s\n' "$(uname -r)" | sort -CV; then
	skip "huge pages for shared buffers" "this system makes no transparent ones for them"
else
	restart "${preloaded[@]}" shared_buffers=256MB
	ok "the buffers in use become huge pages" wait_until 100 has_huge_buffers
	at_most "$(after_flood)" 32768 "the others take no memory"
	is "$(sql "SELECT count(*) FROM filler WHERE repeat = repeat('x', 1000)")" 14000 "the pages keep their rows"
	restart "${preloaded[@]}" shared_buffers=256MB huge_pages=off
	is "$(shared_mappings)" 1 "huge_pages = off leaves PostgreSQL's mapping alone"
fi

is "$(cat "$(server_log main)" "$(server_log standby)" | grep -cE 'PANIC|TRAP|signal [0-9]+|WARNING')" 0 "no process died or warned"
done_testing
