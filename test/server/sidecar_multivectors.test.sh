#!/usr/bin/env bash
# sidecar_multivectors.test.sh: multivectors over REST and gRPC (test/e2e/multivectors), and the
# Python of docs/sql/ranking.md.
. "$(dirname "$0")/../harness/tap.sh"
. "$(dirname "$0")/../harness/clients.sh"

python_client python || skip_all "qdrant-client: $missing"
client_sidecar VECEXT__POSTGRES__SETTINGS__TRACK_ACTIVITY_QUERY_SIZE=8192
PGHOST=$("$harness/sidecar.sh" socket "$tap_work/node")
export PGHOST PGPORT=5432 PGUSER=postgres PGDATABASE=postgres
python=$client_dir/bin/python

for script in scores updates; do
	client_cases "$script over REST" "multivectors/$script.py"
	client_cases "$script over gRPC" "multivectors/$script.py" "$grpc_port"
done
client_cases index "multivectors/index.py"
is "$(documented python docs/sql/ranking.md | "$python" - 2>&1)" "$(documented text docs/sql/ranking.md)" \
	"the hybrid search of docs/sql/ranking.md prints what the page shows"
check_responses 10
done_testing
