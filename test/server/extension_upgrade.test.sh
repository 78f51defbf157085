#!/usr/bin/env bash
# extension_upgrade.test.sh: each released version installs as it was released, and is
# updated to the present one. Its objects are then those of a new installation, with the
# grants and result columns of before. Tables and indexes still work. That a difference would be noticed is shown
# with a version played for it: the present one less a function, in the staged copy of
# PostgreSQL only.
. "$(dirname "$0")/../harness/tap.sh"
own_stage

export LC_ALL=C
here=$repo/test/server/extension_upgrade
version=$(sed -n "s/^default_version = '\(.*\)'/\1/p" "$repo/vecext.control")
scripts=$("$STAGE_BIN/pg_config" --sharedir)/extension
[ -e "$scripts/vecext.control" ] || bail_out "no extension in $STAGE_BIN"
trap 'rm -f "$scripts"/vecext--0.0.*; tap_cleanup' EXIT

server_start main
within() { PGDATABASE=$1 sql "${@:2}"; }
definitions() { PGDATABASE=$1 psql -XAtq -v ON_ERROR_STOP=1 -f "$here/definitions.sql" | sort; }

sql "CREATE DATABASE fresh"
within fresh "CREATE EXTENSION vecext"
definitions fresh >"$tap_work/fresh"
at_least "$(grep -c . "$tap_work/fresh")" 500 "a new installation has many lines of definitions"

nearest() { within "$1" "SET enable_seqscan = off; SELECT id FROM t ORDER BY v <-> (SELECT v FROM t WHERE id = 77) LIMIT 1"; }
# update DATABASE VERSION: from an installation of that version, with data.
update() {
	sql "CREATE DATABASE $1"
	within "$1" "CREATE EXTENSION vecext VERSION '$2'"
	within "$1" "CREATE TABLE t (id int, v vector(32)); INSERT INTO t SELECT i, array_agg(sin(i * e)) FROM generate_series(1, 300) i, generate_series(1, 32) e GROUP BY i"
	within "$1" "CREATE INDEX t_v ON t USING hnsw (v vector_l2_ops)"
	is "$(nearest "$1")" 77 "$1: its index finds before the update"
	within "$1" "ALTER EXTENSION vecext UPDATE"
	definitions "$1" >"$tap_work/$1"
}
# changes DATABASE: objects that are not as in a new installation.
changes() { diff "$tap_work/$1" "$tap_work/fresh" | sed -n 's/^[<>] //p' | head -20; }
# works DATABASE: tables and indexes of before.
works() {
	is "$(within "$1" "SELECT extversion FROM pg_extension WHERE extname = 'vecext'")" "$version" "$1: the version is the present one"
	is "$(nearest "$1")" 77 "$1: its index finds"
	is "$(within "$1" "SELECT count(*) FROM hnsw_check('t_v')")" 0 "$1: and is clean"
}

# ---- released versions ----

released=$(cut -f 1 "$here/released.tsv")
while read -r old checksum; do
	sql "CREATE DATABASE \"$old\""
	within "$old" "CREATE EXTENSION vecext VERSION '$old'"
	# PostgreSQL's versions differ in listing array types, and in printing a function's query.
	is "$(definitions "$old" | sed '/^type [a-z_]*\[\]:/d; s/BEGIN ATOMIC.*//' | sha256sum | cut -d ' ' -f 1)" "$checksum" \
		"$old installs what was released"
	name=from_${old//./_}
	update "$name" "$old"
	is "$(changes "$name")" "" "$old becomes what a new installation is"
	works "$name"
done <"$here/released.tsv"

# ---- the test itself ----

lost=$(sed -n '/^CREATE FUNCTION hnsw_prewarm/,/^$/p' "$scripts/vecext--$version.sql")
like "$lost" 'COMMENT ON FUNCTION hnsw_prewarm' "a function and its comment are left out"
for played in 0.0.1 0.0.2 0.0.3; do
	{ cat "$scripts/vecext--$version.sql"; echo "DROP FUNCTION hnsw_prewarm(regclass);"; } >"$scripts/vecext--$played.sql"
done
echo "$lost" >"$scripts/vecext--0.0.1--$version.sql"
echo "${lost%%COMMENT*}" >"$scripts/vecext--0.0.2--$version.sql"
sed 's/VOLATILE/STABLE/' <<<"$lost" >"$scripts/vecext--0.0.3--$version.sql"
update mended 0.0.1
is "$(changes mended)" "" "a script that adds both is right"
works mended
update uncommented 0.0.2
is "$(changes uncommented | cut -d: -f1 | uniq)" "function hnsw_prewarm(regclass)" "one without the comment is noticed"
update other 0.0.3
is "$(changes other | cut -d: -f1 | uniq)" "function hnsw_prewarm(regclass)" "so is one with another volatility"
sql "CREATE DATABASE none"
within none "CREATE EXTENSION vecext"
fails "what has no script is refused" within none "ALTER EXTENSION vecext UPDATE TO '99.0'"

# ---- grants and result columns, under both names ----

declare -A update_of=([vecext]="ALTER EXTENSION vecext UPDATE"
	[vector]="ALTER EXTENSION vector UPDATE TO 'latest'; ALTER EXTENSION vector UPDATE")
run() { PGDATABASE=$1 psql -XAtq -v ON_ERROR_STOP=1 -f "$here/$2.sql" || report_fault "a script failed" "$2"; }
# A dump has only the grants that differ from the initial ones.
privileges() { { run "$1" privileges && pg_dump -s "$1" | sed -nE 's/(, )?OUT [^)]*//; /^(GRANT|REVOKE)/p'; } | sort; }
columns() { run "$1" columns | sort; }
# lost BEFORE AFTER: the lines that only the first text has.
lost() { comm -23 <(echo "$1") <(echo "$2") | head -5; }

sql "CREATE ROLE reader; CREATE ROLE newcomer"
for old in $released; do
	for extension in vecext vector; do
		name=$extension$old
		createdb -T "$old" "$name"
		# The alias has had the same objects as vecext, under one version (sql/upgrade/README.md).
		[ $extension = vecext ] || within "$name" "UPDATE pg_extension SET extname = 'vector', extversion = '0.8.6' WHERE extname = 'vecext'"
		[[ $old < 0.3.0 ]] || within "$name" "CREATE EXTENSION vecext_fdw VERSION '$old'"
		run "$name" grant
		old_privileges=$(privileges "$name") old_columns=$(columns "$name")
		at_least "$(grep -c 'reader' <<<"$old_privileges")" 300 "$name: its objects have grants"
		for was in "an old database" "a present one"; do
			ok "$name: $was is updated" within "$name" "${update_of[$extension]}"
			[[ $old < 0.3.0 ]] || within "$name" "SET client_min_messages = warning; ALTER EXTENSION vecext_fdw UPDATE"
			definitions "$name" >"$tap_work/$name"
			is "$(changes "$name")" "" "$name: it has what a new installation has"
			is "$(lost "$old_privileges" "$(privileges "$name")")" "" "$name: every grant and revocation is kept"
			[[ $old < 0.4.0 ]] || is "$(lost "$old_columns" "$(columns "$name")")" "" "$name: and every result column"
			[ $extension = vector ] || break # only the alias runs its parts again
		done
	done
	is "$(within "vector$old" "SELECT extversion FROM pg_extension WHERE extname = 'vector'")" 0.8.6 "the alias keeps its version"
done
like "$(lost "$(columns 0.3.0)" "$(columns 0.4.0)")" '^function hnsw_stats' "a new result column would be noticed"
done_testing
