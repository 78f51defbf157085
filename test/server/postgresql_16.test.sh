#!/usr/bin/env bash
# postgresql_16.test.sh: the extension and vecextd in conda-forge's PostgreSQL 16.
. "$(dirname "$0")/../harness/tap.sh"
. "$harness/other_postgresql.sh"

conda_postgresql 16
test_in_postgresql "${server_suites[@]}"
test_sidecar_in_postgresql
done_testing
