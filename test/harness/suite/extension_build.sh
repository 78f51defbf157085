#!/usr/bin/env bash
# extension_build.sh: builds the extension and stages a PostgreSQL with it, once for all later suites.
STAGE_BIN=unused
. "$(dirname "$0")/../tap.sh"
. "$harness/place.sh"

cache_initdb() {
	local initdb=$STAGE_BIN/initdb
	rm -rf "$initdb.templates" &&
		install -d -o "$server_user" "$initdb.templates" &&
		install "$("${PG_CONFIG:-pg_config}" --bindir)/initdb" "$initdb.real" &&
		install "$harness/cached_initdb.py" "$initdb"
}

builds "the extension" make -s -C "$repo" -j "${JOBS:-$(nproc)}" all
STAGE_BIN=$("$harness/stage.sh" "$repo/build/pg") || bail_out "PostgreSQL cannot be staged"
cache_initdb || bail_out "initdb cannot be replaced"
printf 'export STAGE_BIN=%q\n' "$STAGE_BIN" >>"$repo/build/check/environment"
done_testing
