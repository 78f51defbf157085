#!/usr/bin/env bash
# text_counts.test.sh: the node Match Count counts what a snapshot sees, and reads the table only where it must.
# Reads that bypass the executor still respect cursors, policies and pgaudit.
. "$(dirname "$0")/inverted/lib.sh"

server_start main fsync=off autovacuum=off max_prepared_transactions=1 shared_preload_libraries=pgaudit
must -c "CREATE EXTENSION vecext;
	CREATE TABLE mail AS SELECT id, 'see case' || id % 10 AS body, format('{%s:1}/9', 1 + id % 4)::sparsevec AS tags
	FROM generate_series(1, 4000) id;
	CREATE INDEX mail_body ON mail USING inverted (body);
	CREATE INDEX ON mail USING inverted (tags);
	CREATE INDEX ON mail USING inverted ((ARRAY[body, body]));
	CREATE FUNCTION q(text) RETURNS textquery STABLE RETURN websearch_to_textquery(\$1, 'mail_body')" "VACUUM ANALYZE mail"

# Prints the result, and the rows that Match Count has read if it is in the plan.
counted() { sql "${2:-} $1; EXPLAIN ANALYZE $1" | sed -n '1p; s/.*Heap Fetches:/reading/p' | xargs; }
count="SELECT count(*) FROM mail WHERE"
is "$(counted "$count body @@ q('see -case7')")" "3600 reading 0" "words need no row"
is "$(counted "$count '{2:1}/9' && tags")" "1000 reading 0" "nor do sparse vectors"
is "$(counted "$count body @@ q('\"see case7\"')")" "400 reading 400" "a phrase is confirmed on its rows"
is "$(counted "$count body @@ plain_textquery('case7', '{\"tokenizer\": \"prefix\"}')")" "400 reading 4000" "other tokens need all rows"
is "$(counted "SELECT array_agg(($count body @@ q(w))) FROM unnest('{case1,NULL,see,x}'::text[]) w")" "{400,0,4000,0} reading 0" \
	"a subquery counts anew for each row"
is "$(counted "SELECT sum(2) FROM (SELECT 1 FROM mail WHERE body @@ q('see') LIMIT 3000) s")" "6000 reading 0" "a count may have a limit"
is "$(counted "$count body @@ q('see') AND id < 5")" 4 "another condition needs the rows"
is "$(counted "$count ARRAY[body, body] @@ q('case7')")" 400 "a row with two matching elements counts once"
is "$(counted "$count body @@ q('see')" "SET enable_indexonlyscan = off;")" 4000 "the node can be switched off"
like "$(sql "$count tags && '{2:1}/8'" 2>&1)" "different sparsevec dimensions" "other dimensions are an error"
is "$(counted "SELECT EXISTS (SELECT FROM mail WHERE body @@ q('x'))")" "f reading 0" "EXISTS needs no row"
matches="SELECT 1 FROM mail WHERE body @@ q('case7')"
for cursor in "$matches" "SELECT 1 FROM ($matches OFFSET 0) s"; do
	is "$(sql "BEGIN; DECLARE c CURSOR FOR $cursor; MOVE c; DELETE FROM mail WHERE CURRENT OF c RETURNING body; ROLLBACK")" \
		"see case7" "a cursor knows its row: $cursor"
	must "VACUUM mail"
done

must "CREATE TABLE shop AS SELECT '{\"city\": \"Oslo\"}'::jsonb AS payload;
	CREATE INDEX shop_city ON shop USING gin (payload payload_keyword_ops (path = 'city'));
	CREATE ROLE auditor; GRANT SELECT (payload) ON shop TO auditor; GRANT SELECT (body) ON mail TO auditor"
audited() {
	sql "SET pgaudit.role = auditor; SET pgaudit.log_client = on; SET client_min_messages = log; $1" 2>&1 |
		sed -nE 's/.*AUDIT: OBJECT.*,TABLE,public\.([a-z]+),.*/\1/p; /ERROR/p' | sort -u
}
is "$(audited "SELECT payload_count_values('shop', '{}', 9, 'city', 'keyword')")" shop "pgaudit logs a count of values"
is "$(audited "SELECT payload_facet('shop_city', 9)")" shop "and a facet"
is "$(audited "SELECT q('cas*')")" mail "and a prefix query"
is "$(audited "EXPLAIN $count body @@ q('cas*')")" mail "also in the planner"
is "$(audited "SELECT sparsevec_idf('{2:1}/9', 'mail_tags_idx')")" "" "but not a read of another column"

must "CREATE ROLE visitor; GRANT SELECT ON mail TO visitor; ALTER INDEX mail_body SET (share_statistics = on);
	ALTER TABLE mail ENABLE ROW LEVEL SECURITY; CREATE POLICY few ON mail USING (id <= 30)"
is "$(counted "$count body @@ q('see')" "SET ROLE visitor;")" 30 "a policy applies"
is "$(audited "BEGIN; ALTER POLICY few ON mail USING (body @@ q('see')); SET ROLE visitor; SELECT q('x'); ROLLBACK")" mail \
	"a policy may name the index of an audited table"
is "$(audited "BEGIN; CREATE SCHEMA front; CREATE VIEW front.words AS SELECT to_textquery('see', 'mail_body');
	GRANT USAGE ON SCHEMA front TO visitor; GRANT SELECT ON front.words TO visitor; REVOKE USAGE ON SCHEMA public FROM PUBLIC;
	SET ROLE visitor; TABLE front.words; ROLLBACK")" mail "the reader of a view needs no access to the table's schema"
is "$(audited "SET pgaudit.log_rows = on; SELECT q('x')")" mail "pgaudit may wait for the end of the statement"
explained="SET ROLE visitor; EXPLAIN EXECUTE p('case7'); RESET ROLE"
is "$(sql "SET plan_cache_mode = force_generic_plan; PREPARE p(text) AS $count body @@ plain_textquery(\$1); $explained;
	ALTER INDEX mail_body SET (share_statistics = off); $explained;
	ALTER INDEX mail_body SET (share_statistics = on); $explained" | grep -oE 'Index Cond|Seq Scan' | xargs)" \
	"Index Cond Seq Scan Index Cond" "a prepared statement follows share_statistics"

serially="BEGIN ISOLATION LEVEL SERIALIZABLE; $count body @@ plain_textquery('case7'); DELETE FROM mail WHERE ctid ="
must "$serially '(0,7)'; PREPARE TRANSACTION 'first'"
like "$(sql "$serially (SELECT ctid FROM mail WHERE id = 2007); COMMIT" 2>&1)" "could not serialize" "a serializable count notices a deletion"
like "$(counted "$count body @@ q('case7')")" "^400 reading [0-9]{2}$" "an uncommitted deletion costs only the rows of its page"
must -c "COMMIT PREPARED 'first'" "INSERT INTO mail VALUES (0, 'case7'), (0, 'case7'), (0, 'case7'); UPDATE mail SET body = 'x' WHERE id = 17"
like "$(counted "$count body @@ q('case7')")" "^401 reading [0-9]{2}$" "deleted, changed and pending rows count as they are"
done_testing
