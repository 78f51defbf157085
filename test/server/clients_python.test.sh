#!/usr/bin/env bash
# clients_python.test.sh: the official Python client, unmodified, from its package
# registry, against vecextd: what applications do, with the synchronous and the
# asynchronous client, and random operations whose results must equal those of the
# client's in-process mode, and those of REST those of gRPC.
. "$(dirname "$0")/../harness/tap.sh"
. "$(dirname "$0")/../harness/clients.sh"

python_client python || skip_all "qdrant-client: $missing"
client_sidecar
python=$client_dir/bin/python

documented python README.md >"$tap_work/readme.py"
at_least "$(grep -c . "$tap_work/readme.py")" 5 "the README has Python"
ok "which runs" "$python" "$tap_work/readme.py"
# run SCRIPT ARGUMENT...
run() { adopt "$1" "$python" "$repo/test/e2e/python/$1.py" "$url" "${@:2}"; }
run scenario
run async_scenario
run scenario "$grpc_port"
client_cases hybrid python/hybrid.py
client_cases hybrid python/hybrid.py "$grpc_port"
client_cases edge_cases python/edge_cases.py
client_cases edge_cases python/edge_cases.py "$grpc_port"
client_cases raw_requests python/raw_requests.py "$grpc_port"
run grpc_server "$grpc_port" "$("$harness/sidecar.sh" socket "$tap_work/node")"
run rest_and_grpc "${SEED:-1}" "$(scaled 3)" "$grpc_port"
times=1
! in_long_run "three times as many random rounds" || times=3
# draw SCRIPT ROUNDS [GRPC_PORT]
draw() { run "$1" "${SEED:-1}" "$(scaled $(($2 * times)))" "${@:3}"; }
draw local_mode 4
draw queries 2
draw local_formula 10
draw local_groups 3
# rest_and_grpc has sent these kinds of query through gRPC.
if in_long_run "the in-process mode against gRPC"; then
	draw queries 1 "$grpc_port"
	draw local_formula 3 "$grpc_port"
	draw local_groups 1 "$grpc_port"
fi
check_responses 20
done_testing
