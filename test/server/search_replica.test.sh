#!/usr/bin/env bash
# search_replica.test.sh: vecextd follows a source that is like a managed service: conda-forge's PostgreSQL 18 with pgvector.
# FILES names other files of test/e2e.
. "$(dirname "$0")/../harness/tap.sh"
. "$harness/other_postgresql.sh"

conda_postgresql 18 pgvector
read -ra files <<<"${FILES:-source/guide.py source/migrations.py source/failures.py source/lives.py}"
adopt source env SOURCE_BIN="$prefix/bin" "$repo/test/e2e/run.sh" --client python "${files[@]}"
done_testing
