#!/usr/bin/env bash
# sidecar_soak.test.sh: mixed load on a sidecar with flat memory: 30 seconds, 10 minutes
# in `make check-long`.
. "$(dirname "$0")/../harness/tap.sh"

build_sidecar
port=$(free_port)
"$harness/sidecar.sh" start "$tap_work/node" "$port" VECEXT__POSTGRES__SETTINGS__FSYNC=off \
	VECEXT__POSTGRES__SHARED_BUFFERS_MB=64 QDRANT__LOG_LEVEL=WARN || bail_out "vecextd does not start"
trap '"$harness/sidecar.sh" stop "$tap_work/node"; tap_cleanup' EXIT

export PYTHONPATH=$repo/test/e2e/python PYTHONDONTWRITEBYTECODE=1
adopt soak python3 "$repo/test/e2e/soak/soak.py" "http://127.0.0.1:$port" "$("$harness/sidecar.sh" pid "$tap_work/node")" "$(scaled 30)" "${SEED:-1}"
done_testing
