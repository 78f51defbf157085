#!/usr/bin/env bash
# from_pgvector.test.sh: the commands of docs/migration.md that move a database from
# pgvector, run as they stand there: under vecext's name, under the alias, and back.
# "old" is a server of conda-forge's PostgreSQL with its pgvector.
# The suite adopt runs with that pgvector too.
. "$(dirname "$0")/../harness/tap.sh"

# Dumps go both ways, so this script runs again with vecext in the same version of PostgreSQL.
if [ -z "${PGVECTOR_BIN:-}" ]; then
	. "$harness/other_postgresql.sh"
	conda_postgresql 18 pgvector
	export PGVECTOR_BIN=$prefix/bin
	conda_postgresql 18
	PGVECTOR=${PGVECTOR_BIN%/bin} test_in_postgresql from_pgvector adopt
	done_testing
	exit
fi

# commands N: the N-th block of commands, "old" being a socket.
commands() {
	sed -n '/^### By dump/,$p' "$repo/docs/migration.md" |
		awk -v block="$1" '/^```sh$/ { shown = ++n == block; next } /^```$/ { shown = 0 } shown' |
		sed "s|-h old|-h $old|"
}
moves() { ok "$2" bash -e -o pipefail -c "$(commands "$1")"; }
# In the new server; with -h, in the old one.
answers() { psql -XAtq -v ON_ERROR_STOP=1 "$@" -f - <<'SQL'
SET enable_seqscan = off;
SET max_parallel_workers_per_gather = 0;
SELECT count(*), md5(string_agg(i::text, ',' ORDER BY id)) FROM items i;
SELECT id, round((v <-> '[50.2,50,50]')::numeric, 4) FROM items ORDER BY v <-> '[50.2,50,50]' LIMIT 3;
SELECT id, round((h <=> '[1,3]')::numeric, 4) FROM items ORDER BY h <=> '[1,3]' LIMIT 1;
SELECT id, s <#> '{2:1}/7' FROM items ORDER BY s <#> '{2:1}/7' LIMIT 2;
SELECT id FROM items WHERE b <~> B'11111111' = 0;
SELECT * FROM near;
SELECT indexdef FROM pg_indexes WHERE tablename = 'items' ORDER BY indexname;
SQL
}
extension() { psql -XAtq "$@" -c "SELECT extname FROM pg_extension WHERE extname IN ('vector', 'vecext')"; }

STAGE_BIN=$PGVECTOR_BIN server_start old fsync=off
old=$PGHOST
createdb shop
sql -d shop "CREATE EXTENSION vector"
sql -d shop "CREATE TABLE items (id int PRIMARY KEY, v vector(3), h halfvec(2), s sparsevec(7), b bit(8), d vector DEFAULT '[1,2]')"
sql -d shop "INSERT INTO items SELECT i, ARRAY[i, i, i * 0.5 + 25], ARRAY[1, i], format('{1:1,2:%s}/7', i)::sparsevec, i::bit(8) FROM generate_series(1, 300) i"
sql -d shop "CREATE INDEX items_v ON items USING hnsw (v vector_l2_ops) WITH (m = 8, ef_construction = 40); CREATE INDEX items_h ON items USING hnsw (h halfvec_cosine_ops);
	CREATE INDEX items_s ON items USING hnsw (s sparsevec_ip_ops)"
sql -d shop "CREATE VIEW near AS SELECT id FROM items ORDER BY v <-> '[9,9,30]', id LIMIT 2"
like "$(sql -d shop "SELECT probin FROM pg_proc WHERE proname = 'vector_in'")" '/vector$' "the old server has pgvector"
before=$(answers -d shop)
like "$before" '^300[|]' "and rows"

server_start new fsync=off
moves 1 "a dump moves to vecext"
is "$(extension -d shop)" vecext "which the new database has"
is "$(answers -d shop)" "$before" "with rows, indexes and answers"

moves 5 "the way back"
is "$(extension -h "$old" -d shop_again)" vector "to pgvector"
is "$(answers -h "$old" -d shop_again)" "$before" "with all of it"

dropdb shop
moves 2 "a dump moves as it is to the alias"
is "$(extension -d shop)" vector "which the new database has"
is "$(answers -d shop)" "$before" "with all of it"
done_testing
