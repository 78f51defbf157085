#!/usr/bin/env bash
# snapshots.test.sh: the scripts of test/e2e/snapshots. SCRIPTS="routes in_s3" selects some.
# COMPARE_QDRANT_URL names a Qdrant server on which to try both directions too.
. "$(dirname "$0")/../harness/tap.sh"
. "$(dirname "$0")/../harness/clients.sh"

python_client python || skip_all "qdrant-client, qdrant-edge-py and moto: $missing"
export PEERS_PYTHON=$client_dir/bin/python
older_python_clients snapshots/engines qdrant-edge-py || skip_all "$missing"
export OLDER_ENGINES=$client_dir

for script in ${SCRIPTS:-routes one_node_backups with_engine takeover bad_archives interruptions in_s3 documented ${COMPARE_QDRANT_URL:+with_server}}; do
	begun=$SECONDS
	adopt "$script" "$e2e/run.sh" "snapshots/$script.py"
	note "$script took $((SECONDS - begun)) s"
done
done_testing
