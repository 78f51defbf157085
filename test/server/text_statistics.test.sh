#!/usr/bin/env bash
# text_statistics.test.sh: scores depend on the live rows, so a primary, its standby and a new index rank alike.
. "$(dirname "$0")/inverted/lib.sh"

server_start main fsync=off autovacuum=off
must "CREATE EXTENSION vecext;
	CREATE TABLE mail AS SELECT id, 0 AS views, repeat('see ', CASE id % 100 WHEN 7 THEN 300 ELSE 1 + id * id % 23 END) ||
		format('case%s box%s', id % 100, id % 7) AS body FROM generate_series(1, 5000) id;
	CREATE INDEX ON mail (views);
	CREATE INDEX mail_body ON mail USING inverted (body) WITH (pending_limit = 100000)"
server_standby standby main fsync=off autovacuum=off

query="to_textquery('case7 case8 box3', 'mail_body')"
ranking="SELECT id, body <#> $query FROM mail WHERE body @@ $query ORDER BY 2, 1 LIMIT 200"
error="SELECT ceil(100 * max(abs((body <#> $query) / (body <#> (SELECT textquery_corpus(body, $query) FROM mail)) - 1)))
	FROM mail WHERE body @@ $query"

# alike_after WHAT PERCENT STATEMENT
alike_after() {
	local position wanted
	use main
	must -c "$3" "CREATE TABLE flush (); DROP TABLE flush"
	position=$(sql "SELECT pg_current_wal_flush_lsn()") wanted=$(sql "$ranking")
	at_least "$2" "$(sql "$error")" "$1: scores are within $2 % of those of a new index"
	use standby
	eventually "pg_last_wal_replay_lsn() >= '$position'" || bail_out "the standby does not catch up"
	is "$(sql "$ranking")" "$wanted" "$1: the standby has the same scores"
}
viewed() { echo "DO 'BEGIN FOR i IN 1..$1 LOOP UPDATE mail SET views = views + 1 WHERE $2; END LOOP; END'"; }

alike_after "a few updates of the long texts" 10 "$(viewed 3 'id % 100 = 7')"
alike_after "many of them" 10 "$(viewed 30 'id % 100 = 7')"
alike_after "a merge" 10 "SELECT inverted_merge('mail_body', true)"
alike_after "VACUUM" 0 "VACUUM (INDEX_CLEANUP ON) mail"
alike_after "updates of short texts" 10 "$(viewed 20 'id % 23 = 0 AND id % 100 <> 7')"
alike_after "deletions" 10 "DELETE FROM mail WHERE id % 3 = 0"
alike_after "another VACUUM" 0 "VACUUM (INDEX_CLEANUP ON) mail"

use main
must "DROP INDEX mail_body; INSERT INTO mail SELECT -id, 0, 'me too' FROM generate_series(1, 10000) id;
	CREATE INDEX mail_body ON mail USING inverted (body text_bm25_ops (parameters = '{\"language\": \"english\", \"tokenizer_version\": 3}'))"
alike_after "deletions of texts of only stopwords" 10 "DELETE FROM mail WHERE id < 0"
alike_after "and of others" 10 "DELETE FROM mail WHERE id % 2 = 0"

# ---- tables whose rows are elsewhere ----

use main
must "CREATE TABLE spread AS SELECT id, CASE id WHEN 1 THEN 'rare' ELSE 'common common' END AS body, '{1:1}/2'::sparsevec AS v
		FROM generate_series(1, 100) id;
	CREATE INDEX spread_body ON spread USING inverted (body); CREATE INDEX spread_v ON spread USING inverted (v)"
# No package has Citus, so this imitates its catalog.
must "SET allow_system_table_mods = on; CREATE TABLE pg_catalog.pg_dist_partition AS SELECT 'spread'::regclass AS logicalrelid;
	CREATE UNIQUE INDEX pg_dist_partition_logical_relid_index ON pg_dist_partition (logicalrelid)"
words="to_textquery('rare common', 'spread_body')"
while read -r statement; do
	for plan in enable_seqscan enable_indexscan; do
		like "$(sql "SET $plan = off; $statement" 2>&1)" 'Citus keeps them in shards.*HINT: .*(textquery|sparsevec)_corpus' \
			"refused without $plan: $statement"
	done
done <<END
SELECT id FROM spread ORDER BY body <#> $words LIMIT 1
SELECT id FROM spread ORDER BY body <#> $words::text::textquery LIMIT 1
SELECT id FROM spread WHERE body @@ websearch_to_textquery('comon', 'spread_body', typos => true)
SELECT id FROM spread WHERE body @@ websearch_to_textquery('com*', 'spread_body')
SELECT textquery_counts(plain_textquery('rare'), 'spread_body')
SELECT sparsevec_idf('{1:1}/2', 'spread_v')
END
for plan in enable_seqscan enable_bitmapscan; do
	is "$(sql "SET $plan = off; SELECT sum(id) FROM spread WHERE body @@ websearch_to_textquery('-common', 'spread_body')
		UNION ALL SELECT count(*) FROM spread WHERE body @@ $words")" $'1\n100' "matches need no statistics, without $plan"
done
is "$(sql "SELECT id FROM spread ORDER BY body <#> (SELECT textquery_corpus(body, $words) FROM spread) LIMIT 1")" 1 "the advice works"
like "$(sql "ALTER TABLE spread ADD payload jsonb; SELECT payload_count('spread', '{}')" 2>&1)" 'HINT: .*payload_match' \
	"payloads are not counted in such a table either"
like "$(sql "SELECT $query")" avg_len "other tables keep their statistics"

must "CREATE FOREIGN DATA WRAPPER nowhere; CREATE SERVER far FOREIGN DATA WRAPPER nowhere;
	CREATE TABLE parts (id int, body text) PARTITION BY LIST (id); CREATE INDEX parts_body ON parts USING inverted (body);
	CREATE FOREIGN TABLE far_part PARTITION OF parts DEFAULT SERVER far"
like "$(sql "SET client_min_messages = notice; SELECT to_textquery('rare', 'parts_body')" 2>&1)" \
	'leave out the child table "far_part".*textquery_corpus' "a foreign partition is not left out silently"
done_testing
