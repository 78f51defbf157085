#!/usr/bin/env bash
# compare_qdrant.test.sh: random requests get the same answers from vecextd as from Qdrant
# (test/compare/qdrant). SEED and COMPARE_SECONDS choose the run. COMPARE_QDRANT_URL names a
# Qdrant server to use in place of the engine from PyPI.
. "$(dirname "$0")/../harness/tap.sh"
. "$(dirname "$0")/../harness/clients.sh"

programs=$repo/test/compare/qdrant
export PYTHONDONTWRITEBYTECODE=1 NO_PROXY=127.0.0.1
python_client python || skip_all "qdrant-edge-py: $missing"
python=$client_dir/bin/python

documented_table() { sed -n '/^| Request | Qdrant/,/^$/ { /^|/p }' "$repo/docs/reference/qdrant-compatibility.md"; }
is "$(diff <(documented_table) <("$python" "$programs/deliberate.py"))" "" "the docs list the deliberate differences"
ok "the comparison notices and reduces planted faults" "$python" "$programs/self_test.py"

build_sidecar
port=$(free_port)
trap end_clients EXIT
"$harness/sidecar.sh" start "$tap_work/node" "$port" VECEXT__POSTGRES__SETTINGS__FSYNC=off \
	VECEXT__POSTGRES__SHARED_BUFFERS_MB=64 || bail_out "vecextd does not start"

options=(--grpc-port $((port + 10000)) --seed "${SEED:-1}" --seconds "${COMPARE_SECONDS:-$(scaled 15)}")
options+=(--postgres "host=$("$harness/sidecar.sh" socket "$tap_work/node") port=5432 user=postgres dbname=postgres")
# A faster machine must not reach cases that nobody has run.
[ -n "${COMPARE_SECONDS:-}" ] || options+=(--cases "$(scaled 12)")
[ -z "${COMPARE_QDRANT_URL:-}" ] || options+=(--qdrant "$COMPARE_QDRANT_URL")
"$python" "$programs/compare.py" "http://127.0.0.1:$port" "${options[@]}" 2>&1 | tee "$tap_work/compare.log" | sed -u 's/^/# /'
is "${PIPESTATUS[0]}" 0 "all differences are deliberate"
at_least "$(sed -n 's/^requests served alike: //p' "$tap_work/compare.log")" 100 "many requests were compared"
for graph in "pages (copy is off)" "lean copy" copy; do
	at_least "$(sed -n "s/^searches of $graph: //p" "$tap_work/compare.log")" 1 "searches of the default format's $graph"
done
ok "BM25 vectors are equal to the last bit" "$python" "$programs/bm25.py" "http://127.0.0.1:$port" "${SEED:-1}" "$(scaled 300)"
done_testing
