#!/usr/bin/env bash
# extension_build.sh: builds the extension and stages a PostgreSQL with it, once for all later suites.
STAGE_BIN=unused
# shellcheck source=test/harness/tap.sh
. "$(dirname "$0")/../tap.sh"

builds "the extension" make -s -C "$repo" -j "${JOBS:-$(nproc)}" all
"$harness/stage.sh" "$repo/build/pg" >"$repo/build/check/stage_bin" || bail_out "PostgreSQL cannot be staged"
done_testing
