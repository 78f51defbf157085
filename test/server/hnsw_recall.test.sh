#!/usr/bin/env bash
# hnsw_recall.test.sh: with default settings, recall is at least pgvector's for every type and
# distance, by a plain index scan and by Vector Search, on pages and in the packed copy.
. "$(dirname "$0")/../harness/tap.sh"

here=$repo/test/server/hnsw_recall
server_start main fsync=off
sql "CREATE EXTENSION vecext"
psql -Xq -v ON_ERROR_STOP=1 -f "$here/workload.sql" || bail_out "the workload fails"
grep -v '^#' "$here/pgvector.txt" | sql -c "CREATE TABLE pgvector (name text, k int, recall numeric)" "COPY pgvector FROM STDIN (DELIMITER '|')"

# Graphs differ by chance between builds and CPUs: by up to three of 600 rows.
chance=0.005
for way in off on "off, copy" "on, copy"; do
	node=${way%,*}
	[ "$way" = "$node" ] || export PGOPTIONS="-c hnsw.debug_build_copy=on"
	sql "SET vecext.enable_filtered_scan = $node; DROP TABLE IF EXISTS node_$node; CREATE TABLE node_$node AS
		SELECT name, k, recalls.recall, pgvector.recall AS theirs FROM recalls FULL JOIN pgvector USING (name, k)" 2>/dev/null
	while IFS='|' read -r name k recall least; do
		at_least "$recall" "${least:?}" "Vector Search $way: $name, LIMIT $k"
	done < <(sql "SELECT name, k, recall, theirs - $chance FROM node_$node")
	at_least "$(sql "SELECT round(avg(recall - theirs), 4) FROM node_$node")" 0 "Vector Search $way: ahead on average"
done
for copy in off on; do
	at_least "$(sql "SET hnsw.use_copy = $copy; SELECT min(recall(cases, 100)) FROM cases")" 0.95 "a LIMIT above hnsw.ef_search, copy $copy"
done
is "$(sql "SELECT count(*) FROM cases, hnsw_copy_stats((name || '_v_idx')::regclass) WHERE copy_searches >= 300")" 8 \
	"the indexes with codes were searched through their copies"
done_testing
