#!/usr/bin/env bash
# text_counts.test.sh: the node Match Count counts what a snapshot sees, and reads the table only where it must.
# shellcheck source=test/server/inverted/lib.sh
. "$(dirname "$0")/inverted/lib.sh"

server_start main fsync=off autovacuum=off max_prepared_transactions=1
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

must "CREATE ROLE visitor; GRANT SELECT ON mail TO visitor; ALTER INDEX mail_body SET (share_statistics = on);
	ALTER TABLE mail ENABLE ROW LEVEL SECURITY; CREATE POLICY few ON mail USING (id <= 30)"
is "$(counted "$count body @@ q('see')" "SET ROLE visitor;")" 30 "a policy applies"

serially="BEGIN ISOLATION LEVEL SERIALIZABLE; $count body @@ plain_textquery('case7'); DELETE FROM mail WHERE ctid ="
must "$serially '(0,7)'; PREPARE TRANSACTION 'first'"
like "$(sql "$serially (SELECT ctid FROM mail WHERE id = 2007); COMMIT" 2>&1)" "could not serialize" "a serializable count notices a deletion"
like "$(counted "$count body @@ q('case7')")" "^400 reading [0-9]{2}$" "an uncommitted deletion costs only the rows of its page"
must -c "COMMIT PREPARED 'first'" "INSERT INTO mail VALUES (0, 'case7'), (0, 'case7'), (0, 'case7'); UPDATE mail SET body = 'x' WHERE id = 17"
like "$(counted "$count body @@ q('case7')")" "^401 reading [0-9]{2}$" "deleted, changed and pending rows count as they are"
done_testing
