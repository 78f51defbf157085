#!/usr/bin/env bash
# extension_build.sh: builds the extension and stages a PostgreSQL with it, once for all later suites.
STAGE_BIN=unused
# shellcheck source=test/harness/tap.sh
. "$(dirname "$0")/../tap.sh"

builds "the extension" make -s -C "$repo" -j "${JOBS:-$(nproc)}" all
STAGE_BIN=$("$harness/stage.sh" "$repo/build/pg") || bail_out "PostgreSQL cannot be staged"
template=$(STAGE_BIN=$STAGE_BIN "$harness/server.sh" template "$tap_work/template") || bail_out "initdb fails"
printf 'export STAGE_BIN=%q DATA_TEMPLATE=%q\n' "$STAGE_BIN" "$template" >>"$repo/build/check/environment"
done_testing
