#!/usr/bin/env bash
# snapshots.test.sh: the scripts of test/e2e/snapshots. SCRIPTS="routes in_s3" selects some.
# COMPARE_QDRANT_URL names a Qdrant server on which to try both directions too.
# shellcheck source=test/harness/tap.sh
. "$(dirname "$0")/../harness/tap.sh"
# shellcheck source=test/harness/clients.sh
. "$(dirname "$0")/../harness/clients.sh"

scripts=$repo/test/e2e/snapshots
python_client python || skip_all "qdrant-client, qdrant-edge-py and moto: $missing"
python=$client_dir/bin/python
older_python_clients snapshots/engines qdrant-edge-py || skip_all "$missing"

build_sidecar
export PYTHONPATH=$repo/test/e2e/cluster:$repo/test/e2e/python PYTHONDONTWRITEBYTECODE=1 NO_PROXY=127.0.0.1,localhost
export no_proxy=$NO_PROXY
for script in ${SCRIPTS:-routes one_node_backups with_engine takeover bad_archives interruptions in_s3 documented ${COMPARE_QDRANT_URL:+with_server}}; do
	begun=$SECONDS
	adopt "$script" "$python" "$scripts/$script.py" "$client_dir"/*/
	note "$script took $((SECONDS - begun)) s"
done
done_testing
