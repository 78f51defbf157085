#!/usr/bin/env bash
# regret.test.sh: the statements that bench/regret draws give right answers, and none reads many times the rows and
# buffers of its best rival (test/compare/regret). Time is not looked at. REGRET_SEED draws other statements.
. "$(dirname "$0")/../harness/tap.sh"
. "$harness/installers.sh"

python_client bench "$repo/bench/harness/requirements.txt" || skip_all "numpy and psycopg: $missing"
# One thread builds the same indexes in each run.
server_start regret fsync=off jit=off max_parallel_maintenance_workers=0
export PYTHONDONTWRITEBYTECODE=1 OPENBLAS_NUM_THREADS=1 PYTHONPATH=$repo:$repo/test/e2e/python
adopt statements "${client_dir:?}/bin/python" "$repo/test/compare/regret/counted.py"
done_testing
