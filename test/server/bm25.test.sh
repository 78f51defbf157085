#!/usr/bin/env bash
# bm25.test.sh: BM25 in databases of other encodings, and the cancelling of a long text.
. "$(dirname "$0")/../harness/tap.sh"

export PGCLIENTENCODING=UTF8
server_start main fsync=off

# answer DATABASE STATEMENT: its result, or the first line of its error.
answer() { psql -XAtq -d "$1" -c "$2" 2>&1 | sed -n 1p; }

for encoding in utf8 latin1 win1252 sql_ascii; do
	sql "CREATE DATABASE $encoding TEMPLATE template0 ENCODING '$encoding' LOCALE 'C'"
	answer $encoding "CREATE EXTENSION vecext"
	is "$(answer $encoding "SELECT bm25_query('CAFÉ Straße', '{\"stopwords\": {\"custom\": [\"straße\"]}}')")" \
		"{605818633:1}/4294967296" "$encoding: a term's index is the hash of its UTF-8"
	is "$(answer $encoding "SELECT bm25_query('', '{\"größe\": 1}')")" 'ERROR:  BM25 has no option "größe"' \
		"$encoding: an error quotes the option"
	is "$(answer $encoding "CREATE TABLE t AS SELECT jsonb_build_object('t', w) p FROM unnest('{Straße,CAFÉ,cafe}'::text[]) w;
		CREATE INDEX i ON t USING inverted (payload_text(p, 't') text_bm25_ops (parameters = '{\"stopwords\": {\"custom\": [\"straße\"]}}'));
		SET enable_seqscan = off; SELECT string_agg(p ->> 't', ',') FROM t
		WHERE payload_text(p, 't') <#> to_textquery('café straße', 'i')::text::textquery < 0")" CAFÉ "$encoding: a text index finds a word"
done
is "$(answer sql_ascii "SELECT bm25_document(E'caf\\351')")" 'ERROR:  invalid byte sequence for encoding "UTF8": 0xe9' \
	"bytes of unknown encoding are refused"

# Without the timeout, the last word would raise another error.
is "$(answer utf8 "SET statement_timeout = 200;
	SELECT bm25_document(repeat(repeat('x', 1000) || ',', 30000) || repeat('x', 2000), '{\"tokenizer\": \"prefix\"}')")" \
	"ERROR:  canceling statement due to statement timeout" "a long text can be cancelled"
is "$(answer utf8 "SET statement_timeout = 200;
	SELECT repeat(repeat('x', 1000) || ',', 100000) <#> plain_textquery('x', '{\"tokenizer\": \"prefix\"}')")" \
	"ERROR:  canceling statement due to statement timeout" "and so can its score"
done_testing
