#!/usr/bin/env bash
# sidecar_recent.test.sh: what Qdrant 1.20 and 1.21 added, through the newest Python client
# (test/e2e/recent). Each NAME_cases.py there gets the URL and the gRPC port of one sidecar.
#
# SCRIPTS="settings bm25" runs only those.
. "$(dirname "$0")/../harness/tap.sh"
. "$(dirname "$0")/../harness/clients.sh"

scripts=$repo/test/e2e/recent
python_client python || skip_all "qdrant-client and qdrant-edge-py: $missing"
python=$client_dir/bin/python
older_python_clients recent/older qdrant-client || skip_all "$missing"
export OLDER_CLIENTS=$client_dir
client_sidecar
PGHOST=$("$harness/sidecar.sh" socket "$tap_work/node")
SIDECAR_LOG=$("$harness/sidecar.sh" log "$tap_work/node")
export PGHOST SIDECAR_LOG PGPORT=5432 PGUSER=postgres PGDATABASE=postgres
export PYTHONPATH=$repo/test/e2e/python PYTHONDONTWRITEBYTECODE=1

for name in ${SCRIPTS:-$(basename -s _cases.py "$scripts"/*_cases.py)}; do
	client_cases "$name" "recent/${name}_cases.py" "$grpc_port"
done
check_responses 3

port=$((grpc_port - 10000))
restart=("http://127.0.0.1:$port" "$grpc_port" "$tap_work/kept.json")
adopt "before a crash" "$python" "$scripts/restart.py" before "${restart[@]}"
pid=$("$harness/sidecar.sh" pid "$tap_work/node")
kill -KILL "$pid"
wait_until 300 has_ended "$pid"
"$harness/sidecar.sh" start "$tap_work/node" "$port" VECEXT__POSTGRES__SETTINGS__FSYNC=off VECEXT__POSTGRES__SHARED_BUFFERS_MB=64 \
	VECEXT__SERVICE__REPORTED_VERSION=1.21.3 || bail_out "vecextd does not start again"
adopt "after it" "$python" "$scripts/restart.py" after "${restart[@]}"
done_testing
