#!/usr/bin/env bash
# tracing.test.sh: the scripts of test/e2e/tracing. SCRIPTS=in_cluster selects one.
# VECEXTD_BEFORE names an older sidecar, which then joins the cluster too.
# shellcheck source=test/harness/tap.sh
. "$(dirname "$0")/../harness/tap.sh"
# shellcheck source=test/harness/clients.sh
. "$(dirname "$0")/../harness/clients.sh"

python_client python || skip_all "opentelemetry-proto: $missing"
build_sidecar
export PYTHONPATH=$repo/test/e2e/cluster:$repo/test/e2e/python PYTHONDONTWRITEBYTECODE=1 NO_PROXY=127.0.0.1,localhost
export no_proxy=$NO_PROXY
unset "${!OTEL_@}"
for script in ${SCRIPTS:-on_one_node bad_collectors in_cluster}; do
	adopt "$script" "$client_dir/bin/python" "$repo/test/e2e/tracing/$script.py"
done
done_testing
