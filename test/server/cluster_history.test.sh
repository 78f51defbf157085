#!/usr/bin/env bash
# cluster_history.test.sh: replicas stay linearizable under random faults. See test/e2e/history/README.md.
. "$(dirname "$0")/../harness/tap.sh"
. "$(dirname "$0")/../harness/clients.sh"

module=$repo/test/e2e/history/checker
export CHECKER=$tap_work/checker

go_client history/checker || skip_all "Porcupine: $missing"
env -C "$module" go build -buildvcs=false -o "$CHECKER" . || bail_out "the checker does not build"
python_client python || skip_all "qdrant-client: $missing"

# The script forks only to run other programs, so gRPC need not prepare for forks.
PEERS_PYTHON=$client_dir/bin/python GRPC_ENABLE_FORK_SUPPORT=0 exec "$repo/test/e2e/run.sh" history/history.py
