#!/usr/bin/env bash
# hnsw_build.test.sh: one thread or several, within memory or beyond it, beside
# writers or alone: a build makes an index of the same shape and about the same
# size, with the same recall. For every distance and type.
. "$(dirname "$0")/../harness/tap.sh"
. "$repo/test/server/hnsw/lib.sh"

server_start build fsync=off jit=off autovacuum=off max_worker_processes=16 max_parallel_maintenance_workers=4
hnsw_prepare

# The distances that lib.sh's layouts leave out.
hnsw_layouts+="
taxi     vector(16)       vector_l1_ops         <+>  make_vector(seed,16)
cosine   vector(200)      vector_cosine_ops     <=>  make_vector(seed,200)
jaccard  bit(256)         bit_jaccard_ops       <%>  make_bits(seed,256)
dots     sparsevec(5000)  sparsevec_ip_ops      <#>  make_sparse(seed,5000)
"

# recall EF: of the ten nearest to values that are no rows, against exact search.
recall() {
	sql "TRUNCATE recalls"
	sql "BEGIN ISOLATION LEVEL REPEATABLE READ; SET LOCAL hnsw.ef_search = $1;
		SELECT count(compare_searches(query, 10)) FROM generate_series(3000, 6000, 100) AS query; COMMIT" >/dev/null
	sql "SELECT recall_so_far()"
}

shape() { sql "SELECT nodes, rows, upper_records, levels FROM hnsw_stats('items_v')"; }
size() { sql "SELECT pg_relation_size('items_v')"; }

# alike NAME SETTINGS [STATEMENT]: rebuilds with the settings; as many records as
# before in each level, and as good. `spills` is 1 when it is to run out of memory.
alike() {
	is "$(psql -XAtq -v ON_ERROR_STOP=1 -c "$2" -c "${3:-REINDEX INDEX items_v}" 2>&1 | grep -c "no longer fits")" "${spills:-0}" \
		"$1: memory suffices or not, as meant"
	is "$(shape)" "$serial" "$1: the same levels"
	at_least "$(recall 40)" "$(awk -v r="$serial_recall" 'BEGIN { print r - 0.04 }')" "$1: recall"
	at_least "$(awk -v was="$serial_size" -v is="$(size)" 'BEGIN { print was / is }')" 0.9 "$1: no larger"
	hnsw_clean "$1"
}

for name in plain rounded coded product apart large half bits sparse taxi cosine jaccard dots; do
	layout $name
	rows=1000
	case $name in sparse) rows=2000 ;; taxi) rows=4000 ;; esac # more than 1 MB
	hnsw_table $rows
	sql "SET max_parallel_maintenance_workers = 0; REINDEX INDEX items_v"
	serial=$(shape) serial_recall=$(recall 40) serial_size=$(size)
	case $name in sparse | dots) least=0.85 ;; *) least=0.95 ;; esac
	at_least "$serial_recall" $least "$name: recall of a serial build"
	hnsw_clean "$name, serial"
	alike "$name, parallel" ""
	case $name in rounded | half | bits | sparse)
		alike "$name, concurrently" "" "REINDEX INDEX CONCURRENTLY items_v"
		;;
	esac
	case $name in rounded | apart | sparse | taxi)
		spills=1 alike "$name, beyond memory" "SET maintenance_work_mem = '1MB'"
		spills=1 alike "$name, interrupted every millisecond" "SET maintenance_work_mem = '1MB'; SET client_connection_check_interval = '1ms'"
		;;
	esac
done

# ---- where the kernel cannot cache the files, an index without vectors is linked on its pages ----

on_pages="SET maintenance_work_mem = '1MB'; SET hnsw.debug_build_on_pages = on"
for name in compact learned; do
	layout $name
	hnsw_table 2000
	sql "INSERT INTO items (id, seed, v) SELECT 10000 + i, i % 30, new_value(i % 30) FROM generate_series(1, 300) AS i;
		REINDEX INDEX items_v"
	in_memory=$(recall 40)
	for statement in "REINDEX INDEX items_v" "REINDEX INDEX CONCURRENTLY items_v"; do
		like "$(psql -XAtq -c "$on_pages" -c "$statement" 2>&1)" "goes on in shared buffers" "$name, on pages: $statement says so"
		is "$(sql "SELECT rows, pending_rows FROM hnsw_stats('items_v')")" "2300|0" "$name, on pages: all rows are in the graph"
		at_least "$(recall 40)" "$(awk -v r="$in_memory" 'BEGIN { print r - 0.04 }')" "$name, on pages: recall"
		hnsw_clean "$name, on pages"
	done
done
server_crash build
server_start build fsync=off jit=off max_worker_processes=16 max_parallel_maintenance_workers=4
hnsw_clean "on pages, after a crash"

layout rounded
hnsw_table 1500
hint=$(psql -XAtq -c "SET maintenance_work_mem = '2MB'" -c "REINDEX INDEX items_v" 2>&1 | sed -n 's/^HINT:.*maintenance_work_mem to about \([0-9]*\) MB.*/\1/p')
at_least "${hint:-none}" 3 "a build beyond memory says how much it would take"
is "$(psql -XAtq -c "SET maintenance_work_mem = '${hint:-1}MB'" -c "REINDEX INDEX items_v" 2>&1)" "" "which suffices"

refused=$(psql -XAtq 2>&1 <<'SQL'
SET maintenance_work_mem = '1GB';
SELECT 'prlimit --as=1500000000 --pid ' || pg_backend_pid() || ' && cat' AS limit_memory \gset
COPY (SELECT) TO PROGRAM :'limit_memory';
REINDEX INDEX items_v;
SET maintenance_work_mem = '50MB';
REINDEX INDEX items_v;
SELECT 'built';
SQL
)
like "$refused" '^ERROR:  out of memory.*HINT:  Lower maintenance_work_mem.*built$' "where the system gives less than that, it says what to do"

# ---- progress, seen by a second session ----

# Every value comes twice, so that nodes are half as many as rows; NULLs are no rows.
layout apart
hnsw_table 0
sql "DROP INDEX items_v; INSERT INTO items (id, seed, v) SELECT i, i, new_value(i / 2) FROM generate_series(2, 1801) AS i;
	INSERT INTO items (id, seed, v) SELECT i, i, NULL FROM generate_series(5001, 5100) AS i"
seen=$tap_work/progress

# watch_build STATEMENT: what pg_stat_progress_create_index shows meanwhile, each
# line once, without what psql shows before and after.
watch_build() {
	psql -Xq -c "SET max_parallel_maintenance_workers = 0; $1" 2>/dev/null &
	local builder=$!
	while kill -0 $builder 2>/dev/null; do
		echo "SELECT phase, blocks_done, blocks_total, tuples_done, tuples_total FROM pg_stat_progress_create_index; SELECT pg_sleep(0.002) WHERE false;"
	done | psql -XAtq | uniq >"$seen"
	wait $builder
}
# steps PHASE DONE TOTAL: that column DONE grows within a phase and is never above
# column TOTAL; prints how many different values it had.
steps() {
	awk -F'|' -v phase="building index: $1" -v done_column="$2" -v total_column="$3" '
		$1 == phase && $total_column > 0 {
			if ($done_column + 0 < last || $done_column > $total_column + 0) exit wrong = 1
			if ($done_column + 0 > last) steps++
			last = $done_column + 0
		}
		END { print wrong ? -1 : steps + 0 }' "$seen"
}
# Reading so few rows would be over before a busy machine looks.
sql "CREATE FUNCTION slowly(v vector) RETURNS boolean LANGUAGE plpgsql IMMUTABLE AS 'BEGIN PERFORM pg_sleep(0.0002); RETURN true; END'"
# So would a batch build, which L1 does not get. hnsw_cancel watches a larger one.
watch_build "CREATE INDEX items_v ON items USING hnsw (v vector_l1_ops) WITH (ef_construction = 1000) WHERE slowly(v)"
at_least "$(steps "building graph" 4 5)" 5 "tuples are counted while the graph is built"
is "$(grep "building graph" "$seen" | cut -d'|' -f5 | sort -u | tail -1)" 1800 "their total is that of the rows with a value"
like "$(cut -d'|' -f1 "$seen" | uniq | grep -v initializing | tr '\n' ',')" "loading tuples,.*building graph,.*" "phases come in order"
watch_build "SET maintenance_work_mem = '4MB'; REINDEX INDEX items_v"
at_least "$(steps "building graph" 4 5)" 2 "and beyond memory"

# ---- temporary files ----

temporary_files() { sql "SELECT count(*) FROM pg_ls_tmpdir()"; }
is "$(sqlstate "SET maintenance_work_mem = '1MB'; SET temp_file_limit = '1MB'; REINDEX INDEX items_v")" 53400 "temp_file_limit holds for a build"
is "$(temporary_files)" 0 "which leaves no file behind"
sql "SET log_temp_files = 0; SET maintenance_work_mem = '1MB'; REINDEX INDEX items_v"
at_least "$(sed -n 's/.*temporary file: .*, size \([0-9]*\)$/\1/p' "$(server_log build)" | sort -n | tail -1)" 1000000 "what a build has in files is logged as others' are"
is "$(temporary_files)" 0 "and is gone after it"

# That recall is measured at all: a beam of one finds less.
layout sparse
hnsw_table 2000
at_least "$(awk -v narrow="$(recall 1)" -v wide="$(recall 100)" 'BEGIN { print wide - narrow }')" 0.02 "a wider beam finds more"

# By inner product the longest of positive vectors would shield all others from each other,
# and, in few dimensions, be what most others are reached from.
sql "CREATE TABLE positive (v vector(32)); CREATE TABLE flat (v vector(3));
	INSERT INTO positive SELECT array_agg((hashint4(i * 32 + j) & 65535) / 65536.0)::real[]::vector
		FROM generate_series(1, 4000) i, generate_series(1, 32) j GROUP BY i;
	INSERT INTO flat SELECT array_agg((hashint4(i * 3 + j) & 255) / 65536.0 * (hashint4(i * 3 + j) >> 8 & 255))::real[]::vector
		FROM generate_series(1, 6000) i, generate_series(1, 3) j GROUP BY i;
	CREATE INDEX positive_v ON positive USING hnsw (v vector_ip_ops);
	CREATE INDEX flat_v ON flat USING hnsw (v vector_ip_ops)"
at_least "$(sql "SELECT average_degree FROM hnsw_stats('positive_v')")" 8 "positive vectors, inner product: nodes have neighbours"
at_least "$(sql "SELECT hnsw_recall('positive_v', 200, 10, 40)")" 0.97 "positive vectors, inner product: recall"
at_least "$(sql "SELECT hnsw_recall('flat_v', 200, 20, 40)")" 0.97 "positive vectors of three dimensions, inner product: recall"

# Few neighbours of many that are about as near. hnsw_recall() asks for rows that are there.
sql "CREATE TABLE noise (v bit(52)); INSERT INTO noise
		SELECT (hashint8extended(i, 1) & 4503599627370495)::bit(52) FROM generate_series(1, 2500) i;
	CREATE INDEX noise_v ON noise USING hnsw (v bit_hamming_ops) WITH (m = 4, ef_construction = 8)"
at_least "$(sql "SELECT hnsw_recall('noise_v', 200, 20, 100)")" 0.80 "random bits, m = 4: recall"
done_testing
