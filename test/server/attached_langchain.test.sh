#!/usr/bin/env bash
# attached_langchain.test.sh: Qdrant's client and the dashboard search the tables of langchain-postgres.
. "$(dirname "$0")/../harness/tap.sh"
. "$harness/installers.sh"

has_tools chromium-headless-shell chromedriver || skip_all "$missing; run .ci/deps.sh packages-dashboard.txt"
export no_proxy=127.0.0.1,localhost
python_client attached || skip_all "langchain-postgres: $missing"
PEERS_PYTHON=$client_dir/bin/python exec "$repo/test/e2e/run.sh" attached/from_langchain.py
