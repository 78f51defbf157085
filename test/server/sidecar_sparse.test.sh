#!/usr/bin/env bash
# sidecar_sparse.test.sh: sparse vectors over REST and gRPC, before and after a crash
# (test/e2e/sparse).
. "$(dirname "$0")/../harness/tap.sh"
. "$(dirname "$0")/../harness/clients.sh"

python_client python || skip_all "qdrant-client: $missing"
client_sidecar VECEXT__POSTGRES__SETTINGS__TRACK_ACTIVITY_QUERY_SIZE=8192
node=$tap_work/node
PGHOST=$("$harness/sidecar.sh" socket "$node")
export PGHOST PGPORT=5432 PGUSER=postgres PGDATABASE=postgres PYTHONPATH=$repo/test/e2e/python PYTHONDONTWRITEBYTECODE=1
scenario=("$client_dir/bin/python" "$repo/test/e2e/sparse/sparse.py")

adopt fresh "${scenario[@]}" fresh "$url" "$grpc_port"
check_responses 10

pid=$("$harness/sidecar.sh" pid "$node")
kill -KILL "$pid"
wait_until 300 has_ended "$pid"
port=$((grpc_port - 10000))
"$harness/sidecar.sh" start "$node" "$port" VECEXT__POSTGRES__SETTINGS__FSYNC=off VECEXT__POSTGRES__SHARED_BUFFERS_MB=64 ||
	bail_out "vecextd does not start again"
adopt restarted "${scenario[@]}" restarted "http://127.0.0.1:$port" "$grpc_port"
done_testing
