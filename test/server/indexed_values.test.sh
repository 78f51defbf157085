#!/usr/bin/env bash
# indexed_values.test.sh: filters, orderings, facets and counts of vecextd on fields with
# an index and without (test/e2e/indexed_values).
. "$(dirname "$0")/../harness/tap.sh"

build_sidecar
port=$(free_port)
trap '"$harness/sidecar.sh" stop "$tap_work/node"; tap_cleanup' EXIT
# With so few points the planner would read no index.
"$harness/sidecar.sh" start "$tap_work/node" "$port" VECEXT__POSTGRES__SETTINGS__FSYNC=off \
	VECEXT__POSTGRES__SETTINGS__ENABLE_SEQSCAN=off VECEXT__POSTGRES__SHARED_BUFFERS_MB=64 || bail_out "vecextd does not start"

export PYTHONPATH=$repo/test/e2e/python PYTHONDONTWRITEBYTECODE=1
scenario=(python3 "$repo/test/e2e/indexed_values/indexed_values.py" "http://127.0.0.1:$port")
ok "the collections are written" "${scenario[@]}" write
adopt read "${scenario[@]}" read
done_testing
