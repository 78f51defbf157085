#!/usr/bin/env bash
# cluster_soak.test.sh: three peers under mixed load and faults. See test/e2e/history/README.md.
. "$(dirname "$0")/../harness/tap.sh"
. "$(dirname "$0")/../harness/clients.sh"

python_client python || skip_all "qdrant-client: $missing"

# The check for leaks needs 20 minutes.
seconds=$(scaled 360)
# Over hours, other work on the machine may stall a peer for minutes.
export SOAK_SECONDS=${SOAK_SECONDS:-$((seconds > 1200 ? seconds : 1200))} PATIENCE=${PATIENCE:-600}
# The script forks only to run other programs, so gRPC need not prepare for forks.
PEERS_PYTHON=$client_dir/bin/python GRPC_ENABLE_FORK_SUPPORT=0 exec "$repo/test/e2e/run.sh" history/soak.py
