#!/usr/bin/env bash
# dashboard.test.sh: a user's walk through the dashboard in Chromium, by the scripts of test/e2e/dashboard.
# SCRIPTS=in_cluster selects a script, and SCENES=map the cases with that word in their name.
# The long run leaves pictures of the screens in build/check/dashboard/pictures.
. "$(dirname "$0")/../harness/tap.sh"
. "$(dirname "$0")/../harness/clients.sh"

has_tools chromium-headless-shell chromedriver || skip_all "$missing; run .ci/deps.sh packages-dashboard.txt"
python_client python || skip_all "qdrant-client: $missing"
export CLIENT_PYTHON=$client_dir/bin/python
build_sidecar
export PYTHONPATH=$repo/test/e2e/cluster:$repo/test/e2e/python PYTHONDONTWRITEBYTECODE=1 NO_PROXY=127.0.0.1,localhost
export no_proxy=$NO_PROXY
for script in ${SCRIPTS:-on_one_node in_cluster}; do
	adopt "$script" "$client_dir/bin/python" "$repo/test/e2e/dashboard/$script.py"
done
done_testing
