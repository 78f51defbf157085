#!/usr/bin/env bash
# adopt_versions.test.sh: vecext-adopt on older versions of pgvector, with and without their
# library, while a standby follows. PGVECTORS lists folders with other builds than conda-forge's.
. "$(dirname "$0")/../harness/tap.sh"
. "$repo/test/server/adopt/pgvector.sh"
read -ra builds <<<"${PGVECTORS:-}"
if [ ${#builds[@]} = 0 ]; then
	conda_pgvector 0.5.1 # the last for PostgreSQL 15; the build of 0.4.0 needs AVX-512
	builds=("$pgvector")
fi

create() { # DATABASE
	createdb "$1"
	sql -d "$1" "SET client_min_messages = warning; CREATE EXTENSION vector;
		CREATE DOMAIN long AS vector; CREATE TABLE t (id int, v vector(3) UNIQUE, w long);
		INSERT INTO t SELECT i, ARRAY[i, 1, 2], array_fill(i, '{1000}')::vector FROM generate_series(1, 100) i;
		CREATE INDEX t_lists ON t USING ivfflat (v) WITH (lists = 1);
		CREATE VIEW near AS SELECT id, v - v AS zero, md5(w::text) FROM t ORDER BY v <-> '[7.1,1,2]' LIMIT 3"
}
add_graph() { # DATABASE; pgvector has hnsw since 0.5.0
	sql -d "$1" "DO 'BEGIN CREATE INDEX IF NOT EXISTS t_graph ON t USING hnsw (v vector_cosine_ops);
		EXCEPTION WHEN undefined_object THEN END'" 2>/dev/null
}
answers() { sql -d "$1" "SET enable_seqscan = off; TABLE near; SELECT id FROM t ORDER BY v <=> '[2,1,2]' LIMIT 1"; }

install_alias
server_start main fsync=off
create fresh && add_graph fresh && keep_model fresh
expected=$(answers fresh)
server_standby standby main fsync=off

for pgvector in "${builds[@]}"; do
	use main
	install_pgvector
	create with && add_graph with && createdb -T with without
	version=$(sql -d with "SELECT extversion FROM pg_extension WHERE extname = 'vector'")
	like "$(vecext-adopt --no-rebuild with 2>&1)" "found pgvector $version.*each standby.*still to be rebuilt" "$version: the catalog is switched"
	sql -d with "INSERT INTO t VALUES (0, '[-9,0,0]')"
	wait_for_replay main standby
	is "$(answers with)" "$expected" "$version: the standby searches meanwhile"
	like "$(vecext-adopt with 2>&1)" 'adopt the primary' "$version: but cannot be adopted itself"
	for database in with without; do
		use main
		ok "$version: it is adopted $database its library" vecext-adopt $database
		[[ $version != 0.4.* ]] || add_graph $database
		remove_vector_files
		is_like $database fresh "$version: like a new installation"
		wait_for_replay main standby
		is "$(answers $database)" "$expected" "$version: the standby has the same answers"
		use main
		dropdb --force $database
	done
done
done_testing
