#!/usr/bin/env bash
# replication_recipe.test.sh: the commands of docs/migration.md that move a database by logical replication, run as they
# stand there. "old" is like a managed service: conda-forge's PostgreSQL 18 with pgvector in a schema of its own, several
# owners, a policy and no superuser.
. "$(dirname "$0")/../harness/tap.sh"
. "$harness/other_postgresql.sh"

conda_postgresql 18 pgvector
STAGE_BIN=$prefix/bin server_start old fsync=off wal_level=logical
old=$PGHOST
on_old() { sql -h "$old" -d shop "$@"; }
createdb shop
on_old "CREATE SCHEMA extensions; CREATE EXTENSION vector SCHEMA extensions; GRANT USAGE ON SCHEMA extensions TO PUBLIC;
	CREATE SCHEMA provider; CREATE TABLE provider.secrets ();
	CREATE ROLE app; CREATE ROLE editor; CREATE ROLE mover LOGIN REPLICATION IN ROLE app, editor;
	GRANT CREATE ON DATABASE shop TO mover; GRANT CREATE ON SCHEMA public TO app, editor;
	SET search_path = public, extensions;
	SET ROLE editor; CREATE TABLE \"Authors\" (id serial PRIMARY KEY, note text DEFAULT 'https://extensions.example.com');
	INSERT INTO \"Authors\" SELECT FROM generate_series(1, 2); GRANT REFERENCES ON \"Authors\" TO app;
	SET ROLE app; CREATE SEQUENCE tickets; ALTER SEQUENCE tickets RESTART 7000; CREATE TYPE state AS ENUM ('draft', 'live');
	CREATE TABLE items (id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY, author int REFERENCES \"Authors\",
		state state NOT NULL DEFAULT 'live', v vector(3), h halfvec(3), s sparsevec(3), b bit(8));
	INSERT INTO items (author, v, h, s, b) SELECT 1 + i % 2, v, v, v, i::bit(8)
		FROM generate_series(1, 300) i, CAST(ARRAY[i, i / 7.0, 25] AS vector) v;
	CREATE INDEX ON items USING hnsw (v vector_l2_ops) WITH (m = 8); CREATE INDEX ON items USING ivfflat (h halfvec_cosine_ops) WITH (lists = 2);
	CREATE VIEW near AS SELECT id FROM items ORDER BY v <-> '[99.1,14,25]' LIMIT 2;
	ALTER TABLE items ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY; CREATE POLICY own ON items USING (author = 1)"

server_start new fsync=off wal_retrieve_retry_interval=100ms
# paste_block N: runs the N-th block of commands, "old" being a socket.
paste_block() {
	env -C "$tap_work" bash -e -o pipefail -c "$(sed -n '/^#### While the application is writing/,$p' "$repo/docs/migration.md" |
		awk -v block="$1" '/^```sh$/ { shown = ++n == block; next } /^```$/ { shown = 0 } shown' |
		sed "s|-h old|-h $old|; s|host=old|host=$old|; s|/usr/lib/postgresql/18|$prefix|")"
}
contents="SELECT count(*), md5(string_agg(i::text, ',' ORDER BY id)), (SELECT count(*) FROM near), ARRAY(SELECT a::text FROM \"Authors\" a ORDER BY id)
	FROM items i"
waiting="SELECT string_agg(srrelid::regclass::text, ',') FROM pg_subscription_rel WHERE srsubstate <> 'r'"

ok "a subscription starts" paste_block 1
ok "a policy that hides rows is an error in the log" wait_until 60 grep -q 'affected by row-level security' "$(server_log new)"
becomes items "and its table is not reported as ready" sql -d shop "$waiting"
fails "the switch is refused" paste_block 2
on_old "ALTER ROLE mover BYPASSRLS"
becomes "" "with BYPASSRLS, the copy goes on by itself" sql -d shop "$waiting"

on_old "INSERT INTO items (author, v) SELECT 2, ARRAY[-i, 0, 0] FROM generate_series(1, 10) i; DELETE FROM items WHERE id <= 50"
becomes "$(on_old "$contents")" "all rows arrive, and what is written meanwhile" sql -d shop "$contents"
sql -d shop "ALTER SUBSCRIPTION move DISABLE"
becomes 0 "the subscription stalls" sql -d shop "SELECT count(pid) FROM pg_stat_subscription"
on_old "UPDATE items SET state = 'draft' WHERE id = 99"
fails "the switch is refused while an update is missing" paste_block 2
sql -d shop "ALTER SUBSCRIPTION move ENABLE"
becomes "$(on_old "$contents")" "the update arrives" sql -d shop "$contents"
ok "the switch works" paste_block 2
is "$(sql -d shop "SELECT nextval('tickets')")" 7000 "a restarted sequence keeps its value"
is "$(sql -d shop "INSERT INTO items DEFAULT VALUES RETURNING id; INSERT INTO \"Authors\" DEFAULT VALUES RETURNING id, note")" \
	$'311\n3|https://extensions.example.com' "sequences go on, and defaults are unchanged"
is "$(sql -d shop "SELECT count(*) FROM pg_indexes WHERE indexdef ~ 'hnsw|ivfflat'; SELECT count(*) FROM pg_policy")" $'2\n1' \
	"the indexes and the policy have come along"
is "$(on_old "SELECT count(*) FROM pg_replication_slots WHERE slot_name = 'move'")" 0 "the source keeps no slot"
done_testing
