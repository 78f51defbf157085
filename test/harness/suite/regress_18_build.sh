#!/usr/bin/env bash
# regress_18_build.sh: builds the extension for PostgreSQL 18, in the copy of the tree that regress_18 uses.
tap_script=regress_18
. "$(dirname "$0")/../tap.sh"
. "$harness/other_postgresql.sh"

conda_postgresql 18
test_in_postgresql extension_build
done_testing
