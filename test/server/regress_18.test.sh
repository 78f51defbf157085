#!/usr/bin/env bash
# regress_18.test.sh: the SQL regression tests and the pgTAP tests in conda-forge's PostgreSQL 18.
. "$(dirname "$0")/../harness/tap.sh"
. "$harness/other_postgresql.sh"

conda_postgresql 18
test_in_postgresql regress pgtap
done_testing
