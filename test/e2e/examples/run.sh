# run.sh: what the suites of docs/examples share. Sourced after tap.sh.
# shellcheck shell=bash
# shellcheck disable=SC2154 # tap.sh and clients.sh set the variables
. "$harness/clients.sh"

# run_examples NAME...: with the Python that python_client installed last. See examples.py.
run_examples() {
	build_sidecar
	export PYTHONPATH=$repo/test/e2e/cluster:$repo/test/e2e/python PYTHONDONTWRITEBYTECODE=1
	adopt examples "$client_dir/bin/python" "$repo/test/e2e/examples/examples.py" "$tap_work" "$@"
}
