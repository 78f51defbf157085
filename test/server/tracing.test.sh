#!/usr/bin/env bash
# tracing.test.sh: the scripts of test/e2e/tracing. SCRIPTS=in_cluster selects one.
# VECEXTD_BEFORE names an older sidecar, which then joins the cluster too.
. "$(dirname "$0")/../harness/tap.sh"
. "$(dirname "$0")/../harness/clients.sh"

python_client python || skip_all "opentelemetry-proto: $missing"
export PEERS_PYTHON=$client_dir/bin/python
unset "${!OTEL_@}"
for script in ${SCRIPTS:-on_one_node bad_collectors in_cluster}; do
	adopt "$script" "$e2e/run.sh" "tracing/$script.py"
done
done_testing
