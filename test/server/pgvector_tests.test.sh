#!/usr/bin/env bash
# pgvector_tests.test.sh: pgvector's own tests, from the source package of the version
# whose SQL surface we have, run against the alias: what its authors promise holds here.
# Regression tests are compared but for notices; pgvector_tests/differences.txt is what
# else is not the same, on purpose (docs/compatibility.md, Differences). Of its Perl tests
# those are left out that look into what vecext has not, such as IVFFlat's lists. They run
# without the node Vector Search, which finds more rows than they allow.
# Part of `make check-long` only: it downloads the package, and takes minutes.
# ONLY=ivfflat selects the Perl tests with that text in their names.
. "$(dirname "$0")/../harness/tap.sh"
. "$harness/place.sh"
perl -MIPC::Run -e 1 2>/dev/null || lacks "Perl's IPC::Run is not installed: .ci/deps.sh packages-deb.txt" || skip_all "$missing"

version=0.8.6
digest=25c9b78cfdaa43c66788d7490246ac24e4fe1c86f19c4b60c089b723f84a4a0d
dir=$(place "$tap_work")/source
rm -rf "$dir"
mkdir -p "$dir"

# Debian's archive drops a version when the next one comes. Its snapshots keep each file, by its SHA-1.
fetch_source() {
	curl -sSfL -m 60 -o source.tar.gz "http://deb.debian.org/debian/pool/main/p/pgvector/pgvector_$version.orig.tar.gz" ||
		curl -sSfL -m 60 -o source.tar.gz https://snapshot.debian.org/file/6ad8f9d7a6da16ca72f0035cd1685ee9e88598e5 || return
	sha256sum -c <<<"$digest  source.tar.gz"
}
cached pgvector "$digest" fetch_source || skip_all "$missing"
tar --no-same-owner -C "$dir" --strip-components=1 -xzf "$cached_dir/source.tar.gz"
[ "$(id -u)" != 0 ] || chown -R "$server_user" "$dir"

# ---- regression tests ----

server_start upstream fsync=off
createdb upstream
PGDATABASE=upstream sql "CREATE EXTENSION vector" 2>/dev/null
is "$(PGDATABASE=upstream sql "SELECT extversion FROM pg_extension WHERE extname = 'vector'")" "$version" "the alias is of the same version"

# What a test writes is in results/.
cd "$tap_work" && mkdir -p results
# without_notices FILE: nor their details and hints; those of errors stay.
without_notices() {
	awk '/^NOTICE: / { notice = 1; next } notice && /^(DETAIL|HINT): / { next } { notice = 0; print }' "$1"
}
for file in "$dir"/test/sql/*.sql; do
	name=$(basename "$file" .sql)
	psql -Xaq -d upstream <"$file" >"$tap_work/$name.out" 2>&1
	known=$(sed -n "/^== $name\$/,/^== /{/^== /d;p}" "$repo/test/server/pgvector_tests/differences.txt")
	is "$(diff <(without_notices "$dir/test/expected/$name.out") <(without_notices "$tap_work/$name.out") | grep '^[<>]' | cut -c 1-100 | sed 's/ *$//')" \
		"$known" "regression test $name"
done
server_stop upstream

# ---- Perl tests ----

# Our builds log more at once than standbys of 128 MB of WAL can follow; where its own do,
# pgvector's tests set this, too.
printf '%s\n' "vecext.enable_filtered_scan = off" "wal_keep_size = 1GB" >"$dir/postgresql.conf"
pgxs=$(dirname "$(dirname "$(pg_config --pgxs)")")/test
perl_test() { # NAME
	as_server mkdir "$dir/$1"
	as_server env -C "$dir" PATH="$STAGE_BIN:$PATH" PGPORT=65432 PG_REGRESS="$pgxs/regress/pg_regress" TESTDIR="$dir/$1" \
		TEMP_CONFIG="$dir/postgresql.conf" LC_ALL=C.UTF-8 perl -I "$pgxs/perl" "test/t/$1.pl" >"$tap_work/$1.tap" 2>&1 || {
		echo "not ok - it ends with status $?"
		find "$dir/$1" -path '*/log/*' -type f -exec tail -n 12 {} + | cut -c 1-300 | sed 's/^/# /'
	} >>"$tap_work/$1.tap"
	rm -rf "${dir:?}/$1"
}
# Threads are no parallel workers, and the graph fits where pgvector's does not.
sed -i '/like(\$stderr, qr\/\(using .* parallel workers\|hnsw graph no longer fits\)/d' "$dir"/test/t/*.pl
# Each of this soak's ten cycles takes over a minute. From scale 5 on, all of them run.
cycles=$(scaled 2)
((cycles >= 10)) || sed -i "s/(1 [.][.] 10)/(1 .. $cycles)/" "$dir/test/t/001_ivfflat_wal.pl"
# Some build graphs of 100,000 rows for minutes, so they run side by side.
names=()
for file in "$dir"/test/t/*.pl; do
	name=$(basename "$file" .pl)
	[[ $name = *"${ONLY:-}"* ]] || continue
	grep -qx "$name" <(sed -n '/^== perl$/,$p' "$repo/test/server/pgvector_tests/differences.txt") && continue
	[ "$(jobs -pr | wc -l)" -lt "${JOBS:-$(nproc)}" ] || wait -n
	perl_test "$name" &
	names+=("$name")
done
wait
[ "${#names[@]}" -gt 0 ] || bail_out "no Perl test matches ONLY=${ONLY:-}"
for name in "${names[@]}"; do
	adopt "$name" cat "$tap_work/$name.tap"
done
done_testing
