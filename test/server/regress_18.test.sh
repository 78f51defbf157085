#!/usr/bin/env bash
# regress_18.test.sh: the SQL regression tests in conda-forge's PostgreSQL 18. The long suite postgresql_18 runs more.
. "$(dirname "$0")/../harness/tap.sh"
. "$harness/other_postgresql.sh"

conda_postgresql 18
test_in_postgresql regress
done_testing
