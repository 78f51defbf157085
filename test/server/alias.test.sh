#!/usr/bin/env bash
# alias.test.sh: the extension vector as an alias of vecext: the same objects, a
# pgvector dump restores into it, it shares a database with vecext but not with pgvector,
# and installing it never touches pgvector's files.
#
# pgvector itself is played by an extension of the same name that defines a type
# vector and an access method hnsw out of PostgreSQL's own functions.
. "$(dirname "$0")/../harness/tap.sh"
. "$harness/place.sh"

# Servers put their copy first in PATH, which has no headers for make.
PG_CONFIG=$(command -v "${PG_CONFIG:-pg_config}")
export PG_CONFIG

# within DATABASE [psql options] STATEMENT
within() { PGDATABASE=$1 sql "${@:2}"; }

# error_in DATABASE STATEMENT: the whole message, with DETAIL and HINT
error_in() { PGDATABASE=$1 sql "$2" 2>&1; }

# What an extension consists of, one object a line.
members_of() {
	within "$1" "SELECT pg_describe_object(classid, objid, 0) FROM pg_depend
		WHERE refclassid = 'pg_extension'::regclass AND deptype = 'e'
		AND refobjid = (SELECT oid FROM pg_extension WHERE extname = '$2') ORDER BY 1"
}

# ---- one installation with the alias ----

server_start alias fsync=off
createdb vecext
createdb vector
within vecext "CREATE EXTENSION vecext"
ok "a dump's statement creates the alias" within vector "CREATE EXTENSION IF NOT EXISTS vector WITH SCHEMA public"
is "$(within vector "SELECT extversion FROM pg_extension WHERE extname = 'vector'")" 0.8.6 "it reports pgvector's version"
ok "its comment can be set, as dumps do" within vector \
	"COMMENT ON EXTENSION vector IS 'vector data type and ivfflat and hnsw access methods'"
is "$(members_of vector vector)" "$(members_of vecext vecext)" "alias and vecext consist of the same objects"
like "$(members_of vector vector)" "type sparsevec" "and there are some"
is "$(within vector "SELECT DISTINCT probin FROM pg_proc WHERE probin LIKE '%vec%'")" '$libdir/vecext' "on vecext's library"

# ---- beside vecext, in either order, as an ordinary user ----

# Each name with its schema, whether it has objects, and what it requires.
names_in() {
	within "$1" "SELECT extname, extnamespace::regnamespace, EXISTS (SELECT FROM pg_depend WHERE refobjid = e.oid AND deptype = 'e'),
		(SELECT r.extname FROM pg_depend JOIN pg_extension r ON r.oid = refobjid WHERE objid = e.oid AND classid = e.tableoid)
		FROM pg_extension e WHERE extname IN ('vecext', 'vector') ORDER BY 3 DESC"
}
sql "CREATE ROLE tenant LOGIN"
for names in "vecext vector" "vector vecext"; do
	read -r first second <<<"$names"
	both=${first}_first pair="$first|home|t|"$'\n'"$second|home|f|$first"
	createdb -O tenant "$both" && createdb -O tenant "${both}_restored"
	PGUSER=tenant
	within "$both" "CREATE SCHEMA home; CREATE EXTENSION $first SCHEMA home; CREATE TABLE t AS SELECT '[1,2]'::home.vector(2) AS v;
		CREATE INDEX ON t USING hnsw (v home.vector_l2_ops)"
	like "$(error_in "$both" "CREATE EXTENSION IF NOT EXISTS $second")" '^WARNING: .* goes into schema home' "$second follows $first into its schema"
	is "$(names_in "$both")" "$pair" "it is empty and requires $first"
	ok "both are updated" within "$both" "ALTER EXTENSION vecext UPDATE; ALTER EXTENSION vector UPDATE TO 'latest'; ALTER EXTENSION vector UPDATE"
	ok "vecext_fdw joins them" within "$both" "CREATE EXTENSION vecext_fdw"
	is "$(pg_dump -Fc "$both" | pg_restore -e -d "${both}_restored" 2>&1; names_in "${both}_restored")" "$pair" "a dump restores the same pair"
	both+=_restored
	like "$(error_in "$both" "DROP EXTENSION $first")" "extension $second depends on extension $first" "$first is not dropped alone"
	is "$(within "$both" "DROP EXTENSION $second CASCADE; TABLE t")" '[1,2]' "dropping $second drops no data"
	is "$(within "$both" "CREATE EXTENSION $second SCHEMA home; DROP TABLE t; DROP EXTENSION vecext, vector; DROP SCHEMA home;
		SELECT count(*) FROM pg_am WHERE amname = 'hnsw'")" 0 "both are dropped together"
	PGUSER=postgres
	dropdb "$both"
done

if in_long_run pg_upgrade; then
	pairs=$(names_in vecext_first && names_in vector_first)
	server_stop alias && server_start upgraded && server_stop upgraded
	ok "pg_upgrade moves both pairs" "$harness/server.sh" as "$tap_work/upgraded" env -u PGHOST "$STAGE_BIN/pg_upgrade" --no-sync -U postgres \
		-b "$STAGE_BIN" -d "$(server_data alias)" -D "$(server_data upgraded)" -s "$PGHOST"
	server_start upgraded
	is "$(names_in vecext_first && names_in vector_first)" "$pairs" "as they were"
	server_start alias fsync=off
fi
ok "creating the alias twice is a notice" within vector "CREATE EXTENSION IF NOT EXISTS vector WITH SCHEMA public"

# ---- dump and restore ----

within vector "CREATE TABLE items (id int PRIMARY KEY, v vector(3), h halfvec(2), s sparsevec(5), b bit(4),
		t vector DEFAULT '[1,2]', g float8 GENERATED ALWAYS AS (l2_norm(v)) STORED, UNIQUE (s), CHECK (b <~> B'0000' < 5))"
within vector "INSERT INTO items (id, v, h, s, b)
	SELECT i, ARRAY[i, 0.1, -i], ARRAY[i, 0.5], format('{1:%s,5:-0.1}/5', i)::sparsevec, (i % 16)::bit(4)
	FROM generate_series(1, 100) AS i"
within vector "CREATE INDEX ON items USING hnsw (s sparsevec_l2_ops); CREATE INDEX ON items USING hnsw (v vector_cosine_ops) WITH (m = 8)"
within vector "CREATE VIEW near AS SELECT id, s <-> '{1:50}/5' AS distance FROM items ORDER BY s <-> '{1:50}/5', id LIMIT 3"
within vector "CREATE FUNCTION far(sparsevec) RETURNS float8 LANGUAGE sql AS \$\$ SELECT \$1 <+> '{}/5' \$\$"
for format in plain custom; do
	createdb "restored_$format"
	case $format in
	plain) pg_dump vector | psql -Xq -v ON_ERROR_STOP=1 -d restored_plain >/dev/null 2>"$tap_work/restore" ;;
	custom) pg_dump -Fc vector | pg_restore -e -d restored_custom 2>"$tap_work/restore" ;;
	esac
	is "$(cat "$tap_work/restore")" "" "a $format dump restores without a word"
	is "$(within "restored_$format" "SELECT extversion FROM pg_extension WHERE extname = 'vector'")" 0.8.6 "$format: the alias is there"
	is "$(within "restored_$format" "SELECT * FROM items ORDER BY id" | cksum)" "$(within vector "SELECT * FROM items ORDER BY id" | cksum)" "$format: the rows are"
	is "$(within "restored_$format" "SELECT id FROM near")" $'50\n49\n51' "$format: operators work in views"
	is "$(within "restored_$format" "SELECT count(*) FROM pg_indexes WHERE indexdef LIKE '%USING hnsw%'")" 2 "$format: and indexes"
	is "$(within "restored_$format" "SELECT far(s) > 100 FROM items WHERE id = 100")" t "$format: and in functions"
done

# What pg_dump writes for a database of pgvector 0.8.
createdb from_pgvector
ok "a dump made with pgvector restores" psql -Xq -v ON_ERROR_STOP=1 -d from_pgvector <<'DUMP'
SET check_function_bodies = false;
SELECT pg_catalog.set_config('search_path', '', false);
CREATE EXTENSION IF NOT EXISTS vector WITH SCHEMA public;
COMMENT ON EXTENSION vector IS 'vector data type and ivfflat and hnsw access methods';
CREATE TABLE public.items (
    id bigint NOT NULL,
    embedding public.vector(3),
    half public.halfvec(2),
    sparse public.sparsevec(1000),
    code bit(8)
);
COPY public.items (id, embedding, half, sparse, code) FROM stdin;
1	[1,2.5,-3]	[0.5,-1]	{1:1,1000:0.5}/1000	10101010
2	\N	\N	\N	\N
\.
ALTER TABLE ONLY public.items ADD CONSTRAINT items_pkey PRIMARY KEY (id);
CREATE INDEX items_embedding_idx ON public.items USING hnsw (embedding public.vector_l2_ops) WITH (m='16', ef_construction='64');
CREATE INDEX items_code_idx ON public.items USING hnsw (code public.bit_hamming_ops);
CREATE INDEX items_half_idx ON public.items USING ivfflat (half public.halfvec_ip_ops) WITH (lists='100');
CREATE INDEX items_sparse_idx ON public.items USING btree (sparse);
DUMP
is "$(within from_pgvector "SELECT embedding <-> '[1,2.5,1]', half <#> '[2,0]', sparse <-> '{}/1000', code <~> B'10101011'
	FROM items WHERE id = 1")" "4|-1|1.118033988749895|1" "and its vectors are vecext's"
for order in "embedding <-> '[1,2,3]'" "code <~> B'10000000'" "half <#> '[1,1]'"; do
	like "$(within from_pgvector "SET enable_seqscan = off; EXPLAIN (COSTS OFF) SELECT id FROM items ORDER BY $order LIMIT 1")" \
		"(Index Scan using|Index:) items_${order%% *}_idx" "its index serves ORDER BY $order"
done

# By docs/migration.md, with the extension in a schema of its own and rows that begin
# like the statements which the commands change.
createdb elsewhere
within elsewhere "CREATE SCHEMA vectors; CREATE EXTENSION vector SCHEMA vectors; COMMENT ON EXTENSION vector IS 'vectors'"
within elsewhere "CREATE TABLE notes (note text, v vectors.vector(2)); INSERT INTO notes VALUES
	('COMMENT ON EXTENSION vector IS ''a note''', '[1,2]'), ('CREATE EXTENSION IF NOT EXISTS vector ', '[3,4]')"
renaming=$(sed -n 's/^pg_dump -h old shop | \(sed .*\) | psql .*/\1/p' "$repo/docs/migration.md")
for database in vector elsewhere; do
	createdb "renamed_$database"
	ok "$database: a dump restores into vecext by the documented command" bash -o pipefail -c "pg_dump $database |
		${renaming:-false} | psql -Xq -v ON_ERROR_STOP=1 -d renamed_$database"
done
is "$(within renamed_vector "SELECT * FROM items ORDER BY id" | cksum)" "$(within vector "SELECT * FROM items ORDER BY id" | cksum)" "with all rows"
is "$(within renamed_elsewhere "SELECT * FROM notes")" "$(within elsewhere "SELECT * FROM notes")" "whatever their text"
is "$(within renamed_elsewhere "SELECT extname, extnamespace::regnamespace FROM pg_extension WHERE extname LIKE 'vec%'")" "vecext|vectors" "in the same schema"

# ---- ownership, schemas, removal ----

createdb -O tenant owned
ok "the owner of a database may create it" env PGUSER=tenant PGDATABASE=owned psql -Xq -c "CREATE EXTENSION vector"
ok "it moves to another schema" within owned "CREATE SCHEMA vectors; ALTER EXTENSION vector SET SCHEMA vectors"
is "$(within owned "SELECT '{1:3}/2'::vectors.sparsevec OPERATOR(vectors.<->) '{2:4}/2'")" 5 "and works there"
ok "it is dropped whole" within owned "DROP EXTENSION vector"
is "$(within owned "SELECT count(*) FROM pg_proc WHERE probin LIKE '%vecext%'")" 0 "leaving nothing"
ok "and then vecext is welcome" within owned "CREATE EXTENSION vecext"

# ---- the library vector.so ----

own_stage
"$repo/sql/alias/install.sh" install "$("$STAGE_BIN/pg_config" --sharedir)/extension" "$("$STAGE_BIN/pg_config" --pkglibdir)"
server_stop alias && server_start alias fsync=off
is "$(within vector "LOAD 'vector'; SHOW hnsw.ef_search")" 40 "LOAD 'vector' loads vecext"
createdb -T vector unadopted
within unadopted "UPDATE pg_proc SET probin = '\$libdir/vector' WHERE probin = '\$libdir/vecext' AND prorettype <> 'event_trigger'::regtype"
like "$(error_in unadopted "LOAD 'vector'")" 'ERROR: .*vecext-adopt' "but not in a database that still needs pgvector"
for setting in session_preload_libraries shared_preload_libraries; do
	server_stop alias && server_start alias fsync=off $setting=vector
	is "$(error_in vector "SHOW hnsw.ef_search")" 40 "$setting loads vecext, without a warning"
	like "$(error_in unadopted "SELECT '[1]'::vector")" 'ERROR: .*vecext-adopt' "$setting: the other database keeps its advice"
	like "$(error_in unadopted "SELECT 'open'")" 'open$' "$setting: and accepts sessions"
done

# ---- installing beside nothing, ourselves, and pgvector ----

install_alias=$repo/sql/alias/install.sh
rm -rf "$tap_work/extension" && mkdir "$tap_work/extension"
ok "it installs into a server without pgvector" "$install_alias" install "$tap_work/extension"
alias_files=$'vector--0.8.6--latest.sql\nvector--0.8.6.sql\nvector--latest--0.8.6.sql\nvector.control'
is "$(LC_ALL=C ls "$tap_work/extension")" "$alias_files" "a control file and the scripts"
ok "and again over itself" "$install_alias" install "$tap_work/extension"
echo keep >"$tap_work/extension/vecext.control"
ok "it uninstalls" "$install_alias" uninstall "$tap_work/extension"
is "$(ls "$tap_work/extension")" vecext.control "no more than itself"

printf "default_version = '0.8.6'\nmodule_pathname = '\$libdir/vector'\n" >"$tap_work/extension/vector.control"
echo "-- pgvector" >"$tap_work/extension/vector--0.8.6.sql"
before=$(cd "$tap_work/extension" && cksum ./*)
fails "it does not install over pgvector" "$install_alias" install "$tap_work/extension"
like "$("$install_alias" install "$tap_work/extension" 2>&1)" 'pgvector.*nothing was changed' "and says why"
ok "uninstalling finds nothing of ours" "$install_alias" uninstall "$tap_work/extension"
is "$(cd "$tap_work/extension" && cksum ./*)" "$before" "pgvector's files are as they were"
rm "$tap_work/extension"/vector*
echo "-- pgvector" >"$tap_work/extension/vector--0.7.4--0.8.0.sql"
fails "nor beside an update script of pgvector's" "$install_alias" install "$tap_work/extension"
rm "$tap_work/extension"/vector*
ok "make install-alias does it" make -C "$repo" install-alias DESTDIR="$tap_work/root"
is "$(find "$tap_work/root" -name 'vector*' -o -name 'vecext.so' -o -name 'vecext-adopt*' | sed 's|.*/||' | LC_ALL=C sort)" \
	$'vecext-adopt\nvecext-adopt.1\nvecext.so\n'"$alias_files"$'\nvector.so' "with the libraries and vecext-adopt"
make -C "$repo" uninstall-alias uninstall DESTDIR="$tap_work/root" >/dev/null
is "$(find "$tap_work/root" -type f)" "" "and all of it is uninstalled"
echo pgvector >"$tap_work/extension/vector.so"
fails "pgvector's library is not replaced either" "$install_alias" install "$tap_work/extension" "$tap_work/extension"

# ---- beside pgvector ----

server_stop alias
STAGE_BIN=$("$harness/stage.sh" "$tap_work/pg")
export STAGE_BIN
foreign=$("$STAGE_BIN/pg_config" --sharedir)/extension
[[ $foreign == "$(place "$tap_work/pg")"/* ]] || bail_out "$foreign is not in the private copy of PostgreSQL"
rm -f "$foreign"/vector*
echo "default_version = '0.8.6'" >"$foreign/vector.control"
cat >"$foreign/vector--0.8.6.sql" <<'SQL'
CREATE TYPE vector;
CREATE FUNCTION vector_in(cstring) RETURNS vector AS 'textin' LANGUAGE internal IMMUTABLE STRICT;
CREATE FUNCTION vector_out(vector) RETURNS cstring AS 'textout' LANGUAGE internal IMMUTABLE STRICT;
CREATE TYPE vector (INPUT = vector_in, OUTPUT = vector_out, LIKE = text);
CREATE ACCESS METHOD hnsw TYPE INDEX HANDLER bthandler;
SQL
server_start foreign fsync=off
sql "CREATE EXTENSION vector"
is "$(sqlstate "CREATE EXTENSION vecext")" 42710 "vecext beside pgvector is refused"
like "$(sql "CREATE EXTENSION vecext" 2>&1)" \
	'ERROR:  extension "vector" already defines the type vector.*HINT:  Run vecext-adopt' "with a hint"
sql "CREATE SCHEMA other"
is "$(sqlstate "CREATE EXTENSION vecext SCHEMA other")" 42710 "also in a schema of its own"
is "$(sql "SELECT count(*) FROM pg_proc WHERE probin LIKE '%vecext%'")" 0 "nothing of it stays behind"
sql "DROP EXTENSION vector"
ok "without pgvector it is created" sql "CREATE EXTENSION vecext"
is "$(sqlstate "CREATE EXTENSION vector")" 42710 "pgvector beside vecext fails"
like "$(sql "CREATE EXTENSION vector SCHEMA other" 2>&1)" 'access method "hnsw" already exists' "also in a schema of its own"
createdb free
ok "and pgvector works in a database of its own" within free "CREATE EXTENSION vector"

done_testing
