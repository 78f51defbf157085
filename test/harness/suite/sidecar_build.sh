#!/usr/bin/env bash
# sidecar_build.sh: builds vecextd once for all later suites.
STAGE_BIN=unused
. "$(dirname "$0")/../tap.sh"

builds vecextd make -s -C "$repo" cluster
echo "export VECEXTD_BUILT=yes" >>"$repo/build/check/environment"
done_testing
