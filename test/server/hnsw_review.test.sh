#!/usr/bin/env bash
# hnsw_review.test.sh: VACUUM adds the edges that versions before 0.4.0 left out. It does so once, in bounded
# steps, and spares sound graphs. The short run imitates old files, and the long run lets 0.3.0 write them.
. "$(dirname "$0")/../harness/tap.sh"
. "$repo/test/server/hnsw/lib.sh"
# shellcheck source=test/harness/old_version.sh
. "$harness/old_version.sh"

settings=(fsync=off jit=off enable_seqscan=off max_parallel_maintenance_workers=0 hnsw.use_copy=off hnsw.ef_search=40)

# table NAME DIMENSIONS ROWS: makes an indexed table from a query of ids and vectors.
table() {
	sql "SET seed = 0.1; CREATE TABLE $1 AS SELECT id, v::vector($2) FROM ($3) s (id, v);
		CREATE INDEX $1_v ON $1 USING hnsw (v vector_l2_ops) WITH (pending_limit = 0)"
}
prepare() {
	sql "CREATE EXTENSION vecext; CREATE FUNCTION noise(size float8, dims int = 128) RETURNS vector
		RETURN ARRAY(SELECT size * (random() - 0.5) FROM generate_series(1, dims))::vector"
}
# found TABLE STEP: the share of sampled rows that find themselves.
found() { sql "SELECT avg((id = (SELECT id FROM $1 ORDER BY v <-> t.v LIMIT 1))::int) FROM $1 t WHERE id % $2 = 0"; }
# examined TABLE: vacuums it, and prints how many nodes the review examined, or "none" if there was no review.
examined() {
	sql -c "SET client_min_messages = debug1" "VACUUM $1" 2>&1 |
		sed -n 's/.* \([0-9]*\) examined nodes.*/\1/p; /ERROR/p' | grep . || echo none
}
# make_old INDEX EDGES: gives it an old metapage, and cuts its lists on level 0 to that length.
make_old() {
	local file bytes
	read -r file bytes < <(sql -F ' ' "SELECT pg_relation_filepath('$1'), node_bytes FROM hnsw_stats('$1')")
	server_stop review
	"$STAGE_BIN/pg_checksums" --no-sync --disable "$(server_data review)" &>/dev/null
	python3 - "$(server_data review)/$file" "$bytes" "$2" <<'END' || bail_out "$1 cannot be changed"
import mmap, sys
PAGE, CONTENT, NEXT, KIND, NODE_PAGE, SLOTS_USED = 8192, 24, 8176, 8180, 2, 4
LOWER, OLD_END = 12, 176
size, edges = map(int, sys.argv[2:])
with open(sys.argv[1], "r+b") as file, mmap.mmap(file.fileno(), 0) as data:
    data[NEXT:KIND] = b"\xff" * 4
    data[LOWER:LOWER + 2] = OLD_END.to_bytes(2, sys.byteorder)
    data[OLD_END:NEXT] = bytes(NEXT - OLD_END)
    for page in range(0, len(data), PAGE):
        if data[page + KIND] == NODE_PAGE:
            for record in range(page + CONTENT, page + NEXT - size + 1, size):
                data[record + SLOTS_USED] = min(data[record + SLOTS_USED], edges)
END
	"$STAGE_BIN/pg_checksums" --no-sync --enable "$(server_data review)" &>/dev/null
	server_start review "${settings[@]}"
}

if in_long_run "indexes that 0.3.0 wrote"; then
	build_old_version e31dddcc
	STAGE_BIN=$old_stage_bin server_start released "${settings[@]}"
	prepare
	table zeros 128 "SELECT i, noise((i % 200 <> 1)::int) FROM generate_series(1, 3000) i"
	table outliers 128 "SELECT i, l2_normalize(CASE WHEN i % 60 = 0 THEN noise(1) ELSE ARRAY(SELECT 1.2 + sin(i % 97 * j * j)
		+ sin(i % 89 * j * j * j) + sin(i % 83 * j) FROM generate_series(1, 128) j)::vector END) FROM generate_series(1, 12000) i"
	table ordered 128 "SELECT 0, noise(1)"
	sql "SET seed = 0.1; WITH topic AS (SELECT noise(1) AS v FROM generate_series(1, 20)),
			document AS (SELECT row_number() OVER () AS d, v + noise(0.6) AS v FROM (SELECT v, generate_series(1, 15) FROM topic) t)
		INSERT INTO ordered SELECT d * 50 + c, v + noise(0.3) FROM document, generate_series(1, 50) c ORDER BY 1"
	server_stop released
	server_start released "${settings[@]}"
	for case in zeros:0.95 outliers:0.95 ordered:0.99; do
		name=${case%:*} share=${case#*:}
		at_most "$(found "$name" 60)" "$share" "$name: 0.3.0 has lost rows"
		sql "SELECT hnsw_prewarm('${name}_v')" >/dev/null
		sql "VACUUM $name"
		at_least "$(found "$name" 60)" "$share" "$name: VACUUM brings them back"
		at_least "$(PGOPTIONS='-c hnsw.use_copy=on' found "$name" 60)" "$share" "$name: also in the copy"
		hnsw_clean "$name" "${name}_v"
	done
	server_stop released
	STAGE_BIN=$old_stage_bin server_start released "${settings[@]}"
	hnsw_clean "0.3.0 still reads a reviewed index" ordered_v
fi

server_start review "${settings[@]}"
prepare
table items 4 "SELECT i, noise(1, 4) FROM generate_series(1, 22000) i"
is "$(examined items)" none "a new index gets no review"
make_old items_v 32
sql "SELECT hnsw_measure('items_v')" >/dev/null
is "$(sql "SELECT stale FROM hnsw_recall_stats('items_v')")" f "an old metapage takes a recall curve"
at_most "$(examined items)" 3500 "of a sound old index, only a sample is examined"
is "$(examined items)" none "and only once"

make_old items_v 2
at_most "$(found items 100)" 0.7 "an index with too few edges loses rows"
at_most "$(examined items)" 17000 "one VACUUM does a bounded part of the review"
at_most "$(examined items)" 6000 "the next one goes on from there"
is "$(examined items)" none "and ends it"
at_least "$(found items 100)" 0.99 "the rows are found again"
hnsw_sound "after the review"
done_testing
