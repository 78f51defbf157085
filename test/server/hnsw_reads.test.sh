#!/usr/bin/env bash
# hnsw_reads.test.sh: searches of data that is larger than shared buffers overlap their reads,
# leave the index in the buffers, and return what they return in memory.
. "$(dirname "$0")/../harness/tap.sh"
. "$repo/test/server/hnsw/lib.sh"

settings=(fsync=off jit=off enable_seqscan=off hnsw.use_copy=off)
restart() { # SHARED_BUFFERS
	server_stop reads
	server_start reads "${settings[@]}" shared_buffers="$1"
}
server_start reads "${settings[@]}"
hnsw_prepare

# Each case has a table of its name: storage, dimensions, rows, indexed expression, operator class, options.
cases="
toasted  EXTERNAL 600  2400 v               vector  layout = compact, exact = heap, code_bits = 1
in_heap  PLAIN    400  2800 v               vector  layout = compact, exact = heap, code_bits = 1
computed EXTERNAL 600  1800 v::halfvec(600) halfvec layout = compact, exact = heap, code_bits = 1
long     EXTERNAL 6000 200  v               vector  layout = compact, exact = heap, code_bits = 1
apart    EXTERNAL 600  1800 v               vector  layout = compact, exact = float32
inline   EXTERNAL 600  1500 v               vector  layout = inline"

# searches TABLE FIRST LAST [CONDITION]: a statement that gives the nearest rows for a range of queries.
searches() {
	local value=v query=q.v
	[ "$1" != computed ] || value="v::halfvec(600)" query="q.v::halfvec(600)"
	echo "SELECT array(SELECT id FROM $1 WHERE ${4:-true} ORDER BY $value <-> $query LIMIT 10)" \
		"FROM $1_queries q WHERE number BETWEEN $2 AND $3 ORDER BY number;"
}
answers() { sql "$2 $(searches "$1" 1 10) $(searches "$1" 11 13 'id % 50 = 1') $(searches "$1" 14 16 'id <= 150')"; }

# Updates leave chains of row versions, and deletions leave dead rows, for the searches to step over.
declare -A in_memory
while read -r table storage dimensions rows value type options; do
	sql "CREATE TABLE $table (id int PRIMARY KEY, note int, v vector($dimensions)) WITH (fillfactor = 70);
		ALTER TABLE $table ALTER v SET STORAGE $storage;
		INSERT INTO $table SELECT i, 0, make_vector(i, $dimensions) FROM generate_series(1, $rows) i;
		CREATE INDEX ${table}_v ON $table USING hnsw (($value) ${type}_l2_ops) WITH ($options);
		UPDATE $table SET note = 1 WHERE id % 7 = 0; DELETE FROM $table WHERE id % 11 = 0;
		CREATE TABLE ${table}_queries AS
			SELECT i AS number, make_vector(10000 + i, $dimensions) AS v FROM generate_series(1, 60) i;
		ANALYZE $table"
	answers "$table" "" >/dev/null # marks the dead rows
	in_memory[$table]=$(answers "$table" "")
done < <(grep . <<<"$cases")

restart 4MB
for table in "${!in_memory[@]}"; do
	is "$(grep -c '^{\([0-9]*,\)\{9\}[0-9]*}$' <<<"${in_memory[$table]}" | awk '{ print ($1 >= 13) }')" 1 "$table: searches find rows"
	is "$(answers "$table" "SET effective_io_concurrency = 16;")" "${in_memory[$table]}" "$table: the same from small buffers"
	is "$(answers "$table" "SET effective_io_concurrency = 0;")" "${in_memory[$table]}" "$table: and without reading ahead"
done

# ---- the index stays in shared buffers ----

index_reads() { # TABLE STATEMENTS: pages of the index that are read after the statements have run
	sql "SELECT hnsw_prewarm('$1_v')" >/dev/null
	sql "$2" >/dev/null
	sql "EXPLAIN (ANALYZE, BUFFERS) SELECT hnsw_prewarm('$1_v')" |
		sed -n '1,2s/.*Buffers: shared.* read=\([0-9]*\).*/\1/p' | grep . || echo 0
}
restart 4MB
at_most "$(index_reads toasted "$(searches toasted 1 60)")" 35 "rescoring from TOAST does not evict the index"
at_most "$(index_reads toasted "CREATE INDEX other ON apart USING hnsw (v vector_ip_ops); DROP INDEX other")" 35 \
	"nor does the build of another index"
at_least "$(index_reads toasted "SELECT sum(vector_norm(v)) FROM toasted, generate_series(1, 3)")" 70 \
	"whereas PostgreSQL's own reads of TOAST do"

# ---- a large graph measures fewer rows in the table ----

restart 128MB
sql "CREATE TABLE large AS SELECT i AS id, make_vector(i, 24)::vector(24) AS v FROM generate_series(1, 101000) i;
	SET maintenance_work_mem = '512MB';
	CREATE INDEX ON large USING hnsw (v vector_l2_ops) WITH (ef_construction = 32, exact = heap, code_bits = 4);
	CREATE TABLE large_queries AS SELECT i AS number, make_vector(200000 + i, 24) AS v FROM generate_series(1, 100) i;
	ANALYZE large"
rescored() { # EF_SEARCH
	sql "SET hnsw.ef_search = $1; EXPLAIN (ANALYZE) $(searches large 1 100)" | sed -n 's/.*Rows Rescored: //p'
}
ids() { sql "$1; $(searches large 1 100)" | tr -d '{}' | awk -F , '{ for (i = 1; i <= NF; i++) print NR, $i }' | sort; }
at_most "$(rescored 100)" $(($(rescored 1000) * 3 / 4)) "a narrow beam has narrower bounds than a wide one"
at_least "$(comm -12 <(ids "SET hnsw.ef_search = 100") <(ids "SET hnsw.ef_search = 100; SET hnsw.oversampling = 10") | wc -l)" \
	985 "and they lose hardly any of 1,000 rows"

# ---- pending vectors do not swell an index without vectors ----

server_stop reads
server_start reads "${settings[@]}" max_worker_processes=0
sql "CREATE TABLE loaded (v vector(24)); CREATE INDEX loaded_v ON loaded USING hnsw (v vector_l2_ops) WITH (exact = heap)"
sql "INSERT INTO loaded SELECT v FROM large LIMIT 9000"
at_most "$(sql "SELECT hnsw_pending_rows('loaded_v')")" 8400 "without a worker, inserts merge from 8,192 pending rows on"
sql "ALTER INDEX loaded_v SET (pending_limit = 4096)"
sql "INSERT INTO loaded SELECT v FROM large WHERE id > 99000"
at_least "$(sql "SELECT hnsw_pending_rows('loaded_v')")" 10000 "an explicit limit lets more wait"
# The transaction that created an index merges by itself.
sql "CREATE TABLE few (v vector(600)); CREATE INDEX few_v ON few USING hnsw (v vector_l2_ops) WITH (exact = heap);
	INSERT INTO few SELECT v FROM toasted; SELECT hnsw_merge('few_v')" >/dev/null
at_most "$(sql "SELECT pg_relation_size('few_v') / (count(*) * 2400.0) FROM few")" 0.7 "a small index merges early, and stays smaller than its vectors"

# ---- reads overlap ----

declare -A files
for table in toasted in_heap computed long apart inline; do
	files[$table]=$(sql "SELECT pg_relation_filepath(CASE WHEN relname IN ('apart', 'inline') THEN '${table}_v'::regclass
		WHEN relname = 'in_heap' THEN oid ELSE reltoastrelid END) FROM pg_class WHERE relname = '$table'")
done
# A read stream may pin only its share of the buffers. Each of these servers begins with empty ones.
single=(-c shared_buffers=128MB -c effective_io_concurrency=16 "${settings[@]/#/--}")
[ "$(sql "SELECT count(*) FROM pg_settings WHERE name = 'io_method'")" = 0 ] || single+=(-c io_method=sync)
server_stop reads

# announced TABLE STATEMENT: the share of the reads of its large file that the kernel was told of before.
announced() {
	"$harness/server.sh" as "$tap_work/reads" strace -y -e trace=/fadvise,/pread -s 0 \
		"$STAGE_BIN/postgres" --single -D "$(server_data reads)" "${single[@]}" postgres <<<"$2" 2>&1 >/dev/null |
		grep -F "/${files[$1]}>" | tr -d '(),' | awk '
			/^fadvise/ { for (at = $2; at < $2 + $3; at += 8192) told[at] = 1 }
			/^pread/ { reads++; ahead += told[$(NF - 2)]; told[$(NF - 2)] = 0 }
			END { print (reads >= 50 ? ahead / reads : "too few reads") }'
}
# A stream reads its first block at once, and neighbouring blocks in one call. Both lower the share of calls.
for table in "${!files[@]}"; do
	at_least "$(announced "$table" "$(searches "$table" 1 8)")" 0.7 "$table: most reads are asked for ahead"
done
at_least "$(announced toasted "SET enable_sort = off; SET vecext.filter_strategy = exact; $(searches toasted 1 1 "id IN ($(seq -s , 1 9 2400))")")" 0.75 "so are those of an exact search under a filter"
at_most "$(announced toasted "SET effective_io_concurrency = 0; $(searches toasted 1 8)")" 0 "effective_io_concurrency = 0 turns that off"

# ---- codes that are read without a pin ----

server_start unpinned "${settings[@]}" autovacuum=off max_parallel_maintenance_workers=0
sql "CREATE EXTENSION vecext;
	CREATE FUNCTION spot(seed int) RETURNS vector IMMUTABLE
		RETURN ARRAY(SELECT hashint4(seed * 16 + d % 16) / 2e9 FROM generate_series(1, 256) d)::vector;
	CREATE TABLE spots AS SELECT id, spot(id)::vector(256) AS v FROM generate_series(1, 3000) id;
	CREATE INDEX ON spots USING hnsw (v vector_l2_ops)"
# An oversampling search pins every node's page. The others do until their session has met the pages.
nearest_spots() { sql "SET hnsw.oversampling = $1; SELECT ARRAY(SELECT id FROM spots ORDER BY v <-> q LIMIT 10) FROM generate_series(1, 100) i, spot(-i) q"; }
is "$(nearest_spots 1)" "$(nearest_spots 1.01)" "passing over far nodes changes no result"
sql "DELETE FROM spots WHERE id % 10 > 0"
nearest_spots 1 >/dev/null # marks them as dead
nearest_spots 1 >/dev/null
is "$(nearest_spots 1)" "$(nearest_spots 1.01)" "nor where most rows are dead"

# ---- short vectors of features ----

# One feature dwarfs the others, so codes from a common centre cannot tell neighbours apart.
sql "CREATE TABLE features AS SELECT id, (ARRAY[1990 + id % 35] ||
		ARRAY(SELECT hashint4(id * 32 + d) / 4e9 FROM generate_series(1, 31) d)::real[])::vector(32) AS v FROM generate_series(1, 3001) id;
	CREATE INDEX ON features USING hnsw (v vector_cosine_ops)"
at_most "$(sql "EXPLAIN ANALYZE SELECT FROM features ORDER BY v <=> (SELECT v FROM features WHERE id = 7 LIMIT 1) LIMIT 10" |
	sed -n 's/^ *Distances Computed: //p')" 800 "the default layout measures a small part of skewed features"
done_testing
