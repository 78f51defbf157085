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
done_testing
