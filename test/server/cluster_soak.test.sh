#!/usr/bin/env bash
# cluster_soak.test.sh: three peers under mixed load and faults, or a node with SOAK_PEERS=1. See test/e2e/history/README.md.
export SOAK_PEERS=${SOAK_PEERS:-3}
[ "$SOAK_PEERS" != 1 ] || tap_script=node_soak
. "$(dirname "$0")/../harness/tap.sh"
. "$harness/clients.sh"
. "$harness/embeddings.sh"
. "$harness/other_postgresql.sh"

if [ "$SOAK_PEERS" = 1 ]; then
	conda_postgresql 18 pgvector
	export SOURCE_BIN=${prefix:?}/bin
fi
require_embeddings
python_client python || skip_all "qdrant-client: $missing"

# The check for leaks needs 20 minutes.
seconds=$(scaled 180)
# Over hours, other work on the machine may stall a peer for minutes.
export SOAK_SECONDS=${SOAK_SECONDS:-$((seconds > 1200 ? seconds : 1200))} PATIENCE=${PATIENCE:-600} SOAK_LOGS=$tap_work/logs
# The script forks only to run other programs, so gRPC need not prepare for forks.
PEERS_PYTHON=$client_dir/bin/python GRPC_ENABLE_FORK_SUPPORT=0 OPENBLAS_NUM_THREADS=1 exec "$repo/test/e2e/run.sh" history/soak.py
