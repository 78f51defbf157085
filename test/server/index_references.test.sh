#!/usr/bin/env bash
# index_references.test.sh: objects that name an index survive REINDEX CONCURRENTLY, and their dumps restore.
# Each statement has a new session, which has not loaded the library.
. "$(dirname "$0")/../harness/tap.sh"

server_start main fsync=off autovacuum=off
sql -c "CREATE ROLE keeper" -c "CREATE DATABASE restored" "CREATE EXTENSION vecext VERSION '0.2.0'; CREATE SCHEMA app AUTHORIZATION keeper"
as_owner() { PGOPTIONS='-c role=keeper -c search_path=app,public' sql "$@"; }
as_owner "CREATE TABLE tag AS SELECT '{1:1}/9'::sparsevec AS s, 'word' AS body, '[1]'::vector(1) AS v, '{\"a\": 1}'::jsonb AS doc;
	CREATE INDEX tag_s ON tag USING inverted (s);
	CREATE INDEX tag_body ON tag USING inverted (body);
	CREATE INDEX tag_v ON tag USING hnsw (v vector_l2_ops);
	CREATE INDEX tag_doc ON tag USING gin (doc payload_integer_ops (path = 'a'));
	CREATE VIEW weights AS WITH w AS (SELECT sparsevec_idf('{1:1}/9', 'tag_s')) SELECT * FROM w, payload_facet('tag_doc', 1);
	CREATE VIEW health AS SELECT m FROM hnsw_stats('tag_v'::regclass);
	CREATE MATERIALIZED VIEW hits AS SELECT body FROM tag WHERE body @@ (SELECT to_textquery('word', 'tag_body'));
	CREATE FUNCTION atomic() RETURNS textquery BEGIN ATOMIC SELECT to_textquery('word', 'tag_body'); END;
	CREATE FUNCTION by_default(i regclass DEFAULT 'tag_v') RETURNS bigint RETURN hnsw_pending_rows(i);
	CREATE TABLE asked (word text CHECK (to_textquery(word, 'tag_body') IS NOT NULL), q textquery DEFAULT to_textquery('word', 'tag_body'));
	CREATE POLICY known ON asked USING (word @@ to_textquery('word', 'tag_body'));
	ALTER TABLE asked ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY" || bail_out "no objects"

reading="REFRESH MATERIALIZED VIEW hits; SELECT *, atomic(), by_default() FROM weights, health, hits"
using="$reading; INSERT INTO asked VALUES ('word') RETURNING q"
before=$(as_owner "$using") || bail_out "the objects do not work"
for what in "INDEX CONCURRENTLY tag_"{s,body,v,doc} "TABLE CONCURRENTLY tag" "SCHEMA CONCURRENTLY app" "TABLE tag"; do
	is "$(as_owner "REINDEX $what" && as_owner "$using")" "$before" "all objects work after REINDEX $what"
done
as_owner "ALTER INDEX tag_s RENAME TO tag_sparse"
is "$(as_owner -c "SET default_transaction_isolation = serializable" -c "$using" -c "REINDEX TABLE CONCURRENTLY tag" "$using")" \
	"$before"$'\n'"$before" "also under a new name, and in a session that has used them"

echo "TABLE app.weights" >"$tap_work/reader.sql"
pgbench -n -M prepared -c 2 -R 300 -T 3 -f "$tap_work/reader.sql" >"$tap_work/reader.log" 2>&1 &
reader=$!
failures=0
while kill -0 "$reader" 2>/dev/null; do
	as_owner "REINDEX INDEX CONCURRENTLY tag_sparse" || failures=$((failures + 1))
done
wait "$reader"
is "$? $failures" "0 0" "readers of a view and REINDEX do not fail each other"

# The transaction reads its second view while REINDEX waits for the first.
as_owner "CREATE VIEW weights_too AS SELECT sparsevec_idf('{1:1}/9', 'tag_sparse')"
has_lock() { sql "SELECT count(*) > 0 FROM pg_locks WHERE relation = 'app.$1'::regclass AND granted = $2"; }
for trial in "INDEX tag_sparse "{"weights weights_too","weights_too weights"} "TABLE tag "{"weights health","health weights"}; do
	read -r kind name first second <<<"$trial"
	{
		echo "BEGIN; LOCK app.$first IN ACCESS SHARE MODE;"
		wait_until 60 prints t has_lock "$first" false && echo "SELECT count(*) FROM app.$second; COMMIT;"
	} | psql -XAtq >"$tap_work/reader.log" 2>&1 &
	wait_until 60 prints t has_lock "$first" true
	errors=$(as_owner "REINDEX $kind CONCURRENTLY $name" 2>&1)
	wait $!
	is "$errors$(<"$tap_work/reader.log")" 1 "REINDEX $kind does not deadlock with a reader of $first and then $second"
done

# The forms that the manual gives for defaults and constraints.
as_owner "ALTER TABLE asked ALTER q SET DEFAULT to_textquery('word', 'app.tag_body'::text),
	ADD CHECK (to_textquery(word, 'app.tag_body'::text) IS NOT NULL) NOT VALID"
pg_dump -Fc -f "$tap_work/dump"
ok "a dump restores" pg_restore --exit-on-error -d restored "$tap_work/dump"
is "$(as_owner -d restored "$using")" "$before" "and its objects work"
is "$(sql -d restored "SELECT count(*) - 1 FROM app.asked")" "$(sql "SELECT count(*) FROM app.asked")" "a table with such constraints has its rows"
done_testing
