#!/usr/bin/env bash
# multivec_recall.test.sh: default settings find 95 % of the ten best multivectors, after a build or
# insertions, under filters, and among dead rows.
. "$(dirname "$0")/../harness/tap.sh"

server_start main fsync=off jit=off shared_buffers=256MB max_parallel_workers_per_gather=0
sql -f "$repo/test/server/inverted/passages.sql" "ANALYZE passages" >/dev/null || bail_out "the table cannot be made"

recall_is_high() { at_least "$(sql "SELECT recall('$1', '$2')")" 0.95 "$3"; }

sql "CREATE INDEX by_ip ON passages USING inverted (v); CREATE INDEX by_cosine ON passages USING inverted (v multivec_cosine_ops)"
recall_is_high "<#>" true "inner product"
recall_is_high "<=>" true "cosine"
like "$(sql "EXPLAIN ANALYZE SELECT id FROM passages ORDER BY v <#> (SELECT q FROM queries LIMIT 1) LIMIT 10")" \
	"Ranked by Centroids: 20000.*Compared by Codes: 1000.*Distances Computed: [1-4][0-9]"$'\n' "few codes are compared, and fewer rows"
for condition in "share < 50" "share < 10" "share < 1" "share + 0 < 10" "share + 0 < 1" "topic = 3"; do
	recall_is_high "<#>" "$condition" "where $condition"
done
at_least "$(sql "SELECT inverted_recall('by_ip', 40)")" 0.95 "inverted_recall agrees"
at_least "$(sql "SELECT inverted_recall('by_ip', 10, 200)")" 0.9 "also for 200 rows"
at_most "$(sql "SELECT inverted_recall('by_ip', 10, 10, 1)")" 0.9 "and falls with few candidates"
at_least "$(sql "SELECT centroid_cosine FROM inverted_stats('by_ip')")" 0.7 "rows are near their centroids"

# One topic comes after the other, so each segment sees other rows than the earlier ones.
sql "DROP INDEX by_cosine; CREATE TEMP TABLE all_rows AS TABLE passages; TRUNCATE passages;
	INSERT INTO passages SELECT * FROM all_rows ORDER BY topic; ANALYZE passages"
at_least "$(sql "SELECT segments FROM inverted_stats('by_ip')")" 2 "insertions leave several segments"
recall_is_high "<#>" true "after insertions"
recall_is_high "<#>" "topic + 0 = 19" "among the newest rows"

sql "DELETE FROM passages WHERE share >= 3"
recall_is_high "<#>" true "with 97 % of the rows dead"
is "$(sql "SELECT count(*) FROM inverted_check('by_ip')")" 0 "the index is clean"
done_testing
