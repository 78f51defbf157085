# shellcheck shell=bash
# cases.sh: what the suites of an instrumented vecextd share. Source it after tap.sh.
. "${repo:?}/test/sanitize/options.sh"
. "${harness:?}/clients.sh"

# use_sanitizer address|thread: builds vecextd with it, and sets VECEXTD.
use_sanitizer() {
	sanitized=$repo/build/sanitize-$1
	"$repo/test/sanitize/build.sh" "$1" vecextd || bail_out "vecextd does not build with the $1 sanitizer"
	export VECEXTD=$sanitized/vecextd
}

run_cluster_unit() {
	adopt cluster_unit env UNIT_SOURCE=test/sanitize UNIT_TARGET=cluster_unit UNIT_FOLDER=cluster \
		"${harness:?}/unit_tests.sh" "$sanitized"
}

# load_one_node: every route, REST and gRPC load together, and an orderly end without a finding.
load_one_node() {
	local port pid log grpc_load seconds=60
	# When a deadline passes, Debian's grpcio may reset a stream that it never opened. HTTP/2 then ends the connection.
	python_client python || skip_all "grpcio: ${missing:?}"
	port=$(free_port)
	# AddressSanitizer holds back freed memory. With its default of 256 MB, that would look like a leak.
	"$harness/sidecar.sh" start "${tap_work:?}/node" "$port" ASAN_OPTIONS="$ASAN_OPTIONS:quarantine_size_mb=32" \
		VECEXT__POSTGRES__SETTINGS__FSYNC=off VECEXT__POSTGRES__SHARED_BUFFERS_MB=64 QDRANT__SERVICE__SLOW_QUERY_SECS=0 ||
		bail_out "vecextd does not start"
	trap '"$harness/sidecar.sh" stop "$tap_work/node"; tap_cleanup' EXIT
	pid=$("$harness/sidecar.sh" pid "$tap_work/node")
	log=$("$harness/sidecar.sh" log "$tap_work/node")

	export PYTHONPATH=$repo/test/e2e/python PYTHONDONTWRITEBYTECODE=1
	adopt walk python3 "$repo/test/e2e/schema/walk.py" "http://127.0.0.1:$port"
	PEERS_PYTHON=${client_dir:?}/bin/python GRPC_ENABLE_FORK_SUPPORT=0 \
		"$repo/test/e2e/run.sh" cluster/grpc_load.py $((port + 10000)) $seconds >"$tap_work/grpc.tap" 2>&1 &
	grpc_load=$!
	adopt soak python3 "$repo/test/e2e/soak/soak.py" "http://127.0.0.1:$port" "$pid" $seconds "${SEED:-1}"
	wait $grpc_load
	adopt gRPC cat "$tap_work/grpc.tap"

	kill -TERM "$pid"
	ok "SIGTERM ends it" wait_until 30 has_ended "$pid"
	is "$(grep -E -A 60 'Sanitizer|runtime error:' "$log" 2>&1 | head -n 300)" "" "nothing was found"
}
