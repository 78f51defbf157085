#!/usr/bin/env bash
# orms.test.sh: SQLAlchemy, Django, asyncpg, Drizzle and JDBC, unmodified, on a table and on collections.
. "$(dirname "$0")/../harness/tap.sh"
. "$(dirname "$0")/../harness/installers.sh"

npm_client orms_js || skip_all "Drizzle: $missing"
export ORMS_JS=$client_dir
java_client orms_java || skip_all "JDBC: $missing"
export ORMS_JAVA=$client_dir
exec "$e2e/run.sh" --client orms orms/applications.py
