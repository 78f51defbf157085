#!/usr/bin/env bash
# without_stemmer.test.sh: a build without libstemmer refuses all that needs a stemmer, and serves the rest.
. "$(dirname "$0")/../harness/tap.sh"
. "$harness/relink.sh"
own_stage

stemmer='"stemmer": {"type": "snowball", "language": "english"}'
ranked="USING inverted (body text_bm25_ops (parameters = '{\"language\": \"english\"}'))"
filtered="USING gin (payload payload_text_ops (path = 'body', parameters = '{$stemmer}'))"
server_start main
sql "CREATE EXTENSION vecext;
	CREATE TABLE plain AS SELECT 'running dogs' AS body, '{\"body\": \"running dogs\"}'::jsonb AS payload;
	CREATE TABLE ranked AS TABLE plain; CREATE INDEX by_rank ON ranked $ranked;
	CREATE TABLE filtered AS TABLE plain; CREATE INDEX by_filter ON filtered $filtered;
	CREATE TABLE empty (LIKE plain)"
server_stop main
ok "the extension links without stemmers" relink -Isrc src/core/stemmer/none.cpp
is "$(nm "$("$STAGE_BIN/pg_config" --pkglibdir)/vecext.so" | grep -c sb_stemmer)" 0 "and has no part of libstemmer"
server_start main

refused() {
	like "$(sql -c '\set VERBOSITY verbose' "$2" 2>&1)" 'ERROR:  0A000: the stemmer "english" needs libstemmer' "$1 is refused"
}
refused "a new ranked index" "CREATE INDEX ON empty $ranked"
refused "an index with a language" "CREATE INDEX ON empty USING inverted (body) WITH (language = english)"
refused "a new index for filters" "CREATE INDEX ON empty $filtered"
refused "a query with a stemmer" "SELECT plain_textquery('dogs', '{\"language\": \"english\"}')"
refused "a vector of BM25" "SELECT bm25_query('dogs')"
refused "a filter with a stemmer" "SELECT payload_match(payload, '{\"must\": {\"key\": \"body\", \"match\": {\"text\": \"dog\"}}}',
	'{\"body\": {\"type\": \"text\", $stemmer}}') FROM plain"
for table in ranked filtered; do
	refused "a new row of the table $table" "INSERT INTO $table TABLE plain"
	like "$(sql "SELECT body FROM $table" 2>&1)" 'WARNING: .* needs libstemmer.*running dogs' "reading that table only warns"
done
is "$(sql "SELECT count(*) FROM text_index_versions() WHERE (built_with, installed) = ('2.2', 'none')")" 2 "both indexes are listed"
ok "they can be dropped" sql "DROP INDEX by_rank, by_filter; INSERT INTO ranked TABLE plain; INSERT INTO filtered TABLE plain"

sql "CREATE INDEX ON plain USING inverted (body)"
is "$(sql "SELECT body FROM plain WHERE body @@ plain_textquery('dogs')")" 'running dogs' "text without a stemmer is searched"
ok "the hint's option gives a vector" sql "SELECT bm25_query('dogs', '{\"stemmer\": {\"type\": \"none\"}}')"
done_testing
