#!/usr/bin/env bash
# text_language_option.test.sh: the option `language` gives an index the best parameters, and all copies keep them.
. "$(dirname "$0")/../harness/tap.sh"
export PGCLIENTENCODING=UTF8
server_start main
english='{"language": "english", "tokenizer_version": 3}'
sql "CREATE EXTENSION vecext; CREATE DOMAIN prose AS text;
	CREATE TABLE docs (body text, title varchar(80), tags varchar[], note prose, payload jsonb, embedding vector(2));
	INSERT INTO docs SELECT body, body, ARRAY[body], body, to_jsonb(body) FROM unnest('{The foxes won,A dog}'::text[]) body;
	CREATE TABLE alike AS SELECT '{fox,vixen}'::text[] AS words;
	CREATE VIEW definitions AS SELECT indexname::text AS name, indexdef FROM pg_indexes WHERE schemaname = 'public'"

parameters() { sql "SELECT substring(indexdef, 'parameters=''([^'']*)''') FROM definitions WHERE name = '$1'"; }
# finds TABLE EXPRESSION INDEX: the rows that the index finds and scores for a stem, and for a word that version 1 drops.
finds() {
	sql "SET enable_seqscan = off; SELECT count(*) FROM $1, websearch_to_textquery('fox won', '$3', true) query
		WHERE $2 @@ query AND $2 <#> query < 0 AND query::text LIKE '%\"won\"%'
		UNION ALL SELECT count(*) FROM inverted_check('${4:-$3}')" | xargs
}

# Each statement has a new session, which loads the library only as it meets the index.
while IFS='|' read -r expression class; do
	sql "CREATE INDEX tried ON docs USING inverted (($expression) $class) WITH (language = 'english')"
	is "$(parameters tried) $(finds docs "$expression" tried)" "$english 1 0" "an index of $expression $class"
	sql "DROP INDEX tried"
done <<'END'
body|
title|
tags|
note|
lower(body)|
payload_text(payload)|
ARRAY[title, body]|text_array_bm25_ops (weights = '[3, 1]')
END

is "$(sql "BEGIN; SET enable_seqscan = off; CREATE INDEX words ON docs USING inverted (body) WITH (language = english, synonyms = alike);
	INSERT INTO docs VALUES ('Vixens hunted');
	SELECT textquery_headline(body, query) FROM docs, websearch_to_textquery('fox hunts', 'words', true) query WHERE body @@ query;
	COMMIT")" '<b>Vixens</b> <b>hunted</b>' "the transaction that creates it has the tokens, and other options stay"
is "$(sql "SELECT library FROM text_index_versions() ORDER BY 1" | xargs)" "ICU Snowball" "it records its libraries"
sql "CREATE INDEX plain ON docs USING inverted (body)"
is "$(sql "SELECT to_textquery('foxes', 'plain')::text::jsonb -> 'parameters'")" '{}' "an index without the option keeps version 1"
like "$(sql "SET enable_seqscan = off; EXPLAIN SELECT FROM docs ORDER BY body <#> to_textquery('fox', 'words') LIMIT 1")" ' words' \
	"the planner tells the two apart"

created_with() { sql "BEGIN; CREATE INDEX tried ON docs USING inverted ($1) WITH (language = '$2');
	SELECT to_textquery('x', 'tried')::text::json -> 'parameters'; ROLLBACK" 2>&1; }
for pair in English:english EN:english en-US:english pt_BR:portuguese ja:japanese jp:japanese ko:korean hi-en:hinglish simple:none; do
	is "$(created_with body "${pair%:*}")" "${english/english/${pair#*:}}" "${pair%:*} is ${pair#*:}"
done
refusal=$(created_with body klingon)
like "$refusal" 'unknown language "klingon".*arabic, armenian, .* english, .* thai, turkish\.' "an unknown language gets the known ones"
like "$(created_with body '')" 'unknown language ""' "so does an empty one"
known=${refusal#*languages are }
is "$(sql "SELECT format('CREATE INDEX ON docs USING inverted (title) WITH (language = %L); DROP INDEX docs_title_idx;', name)
	FROM string_to_table('${known%%.*}', ', ') name" | psql -Xq 2>&1)" "" "each of these gives an index without a notice"
like "$(created_with "embedding vector_l2_ops" en)" 'option language needs an index of texts, but "tried" has type vector' "other types are refused"

beside() { created_with "body text_bm25_ops (parameters = '$1')" english; }
is "$(beside '{"stopwords": {"custom": ["thé"]}, "language": "en", "stemmer": null}')" \
	'{"language": "english", "stopwords": {"custom": ["thé"]}, "tokenizer_version": 3}' "given parameters stay"
is "$(beside '{"tokenizer_version": 2}')" "${english/3/2}" "also another version"
like "$(beside '{"language": "german"}')" 'language is "english", but the parameters have the language "german"' "two languages are refused"
like "$(beside '[')" 'must be a JSON object' "so are bad parameters"

sql "CREATE INDEX CONCURRENTLY later ON docs USING inverted (title) WITH (language = 'english')"
is "$(parameters later) $(finds docs title later)" "$english 1 0" "CREATE INDEX CONCURRENTLY"
for change in "REINDEX INDEX later" "REINDEX INDEX CONCURRENTLY later" "ALTER INDEX later RESET (language)" \
	"ALTER TABLE docs ALTER title TYPE text" "VACUUM FULL docs"; do
	sql "$change"
	is "$(parameters later) $(finds docs title later)" "$english 1 0" "$change keeps the parameters"
done
for index in later plain; do
	like "$(sql "ALTER INDEX $index SET (language = 'german')" 2>&1)" "cannot change the language of index \"$index\"" \
		"the index $index cannot get another language"
done
ok "other options can change" sql "ALTER INDEX later SET (pending_limit = 5)"
sql "CREATE TABLE twin (LIKE docs INCLUDING INDEXES); INSERT INTO twin TABLE docs"
is "$(parameters twin_title_idx) $(finds twin title twin_title_idx)" "$english 1 0" "so does a table that is LIKE it"

sql "CREATE TABLE parted (id int, body text) PARTITION BY LIST (id); CREATE TABLE early PARTITION OF parted FOR VALUES IN (1);
	INSERT INTO parted VALUES (1, 'foxes won'); CREATE INDEX parts ON parted USING inverted (body) WITH (language = 'english');
	CREATE TABLE late PARTITION OF parted FOR VALUES IN (2); INSERT INTO parted VALUES (2, 'foxes won');
	CREATE TABLE attached AS SELECT 3 AS id, 'foxes won' AS body; ALTER TABLE parted ATTACH PARTITION attached FOR VALUES IN (3)"
is "$(finds parted body parts early_body_idx)" "3 0" "all partitions get them"

dump=$("$STAGE_BIN/pg_dump")
is "$(grep -c 'language *=' <<<"$dump")" 0 "a dump has no option that a later version could read differently"
definitions=$(sql "SELECT indexdef FROM definitions ORDER BY name")
sql "CREATE DATABASE restored"
export PGDATABASE=restored
ok "it is restored" psql -Xq -v ON_ERROR_STOP=1 <<<"$dump"
is "$(sql "SELECT indexdef FROM definitions ORDER BY name")" "$definitions" "with the same indexes"
is "$(finds docs title later)" "1 0" "which find the same rows"
done_testing
