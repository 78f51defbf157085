#!/usr/bin/env bash
# tracing_collector.test.sh: the real OpenTelemetry collector accepts the spans of vecextd and reads them right.
# Part of `make check-long` only: it downloads 400 MB of Go modules and compiles them.
. "$(dirname "$0")/../harness/tap.sh"
. "$harness/clients.sh"

go_client collector || skip_all "the collector needs Go 1.26: $missing"
ok "the collector compiles" go build -C "$repo/test/e2e/collector" -o "$client_dir/collector" .
build_sidecar
export PYTHONPATH=$repo/test/e2e/cluster:$repo/test/e2e/python PYTHONDONTWRITEBYTECODE=1
adopt received /usr/bin/python3 "$repo/test/e2e/collector/received.py" "$client_dir/collector"
done_testing
