#!/usr/bin/env bash
# pauses_build.sh: builds the extension with the pause points of src/pg/injection.h.
STAGE_BIN=unused
. "$(dirname "$0")/../tap.sh"

builds "the extension with pause points" "$harness/stage_injection.sh" "$repo/build/pg-injection"
done_testing
