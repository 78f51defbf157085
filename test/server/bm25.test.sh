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
done
is "$(answer sql_ascii "SELECT bm25_document(E'caf\\351')")" 'ERROR:  invalid byte sequence for encoding "UTF8": 0xe9' \
	"bytes of unknown encoding are refused"

# Without the timeout, the last word would raise another error.
is "$(answer utf8 "SET statement_timeout = 200;
	SELECT bm25_document(repeat(repeat('x', 1000) || ',', 30000) || repeat('x', 2000), '{\"tokenizer\": \"prefix\"}')")" \
	"ERROR:  canceling statement due to statement timeout" "a long text can be cancelled"
done_testing
