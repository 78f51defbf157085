#!/usr/bin/env bash
# postgresql_assert.test.sh: the extension in a PostgreSQL that checks assertions and overwrites freed memory.
. "$(dirname "$0")/../harness/tap.sh"
. "$harness/other_postgresql.sh"

asserting_postgresql
like "$("$prefix/bin/pg_config" --configure)" --enable-cassert "the server has assertions"
test_in_postgresql "${server_suites[@]}"
test_sidecar_in_postgresql
done_testing
