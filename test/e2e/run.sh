#!/usr/bin/env bash
# run.sh: runs a Python test, which prints TAP. Outside run_all, it first builds vecextd and stages PostgreSQL.
#
# usage: run.sh [OPTION VALUE] FILE...                pytest runs their functions test_*
#        run.sh [OPTION VALUE] SCRIPT [ARGUMENT...]   a file without such functions
#
# Paths are relative to this folder.
#
#   --client NAME         use the packages of NAME/requirements.txt
#   --old-version COMMIT  build that commit, and pass its vecextd and its PostgreSQL as arguments
#   --older-peer COMMIT   in the long run, build that commit and set VECEXTD_BEFORE
#
# PEERS_PYTHON names the interpreter. The default is Debian's, which has grpcio.
option='' value=''
if [[ $1 == --* ]]; then
	option=$1 value=$2
	shift 2
fi
tap_script=e2e-$(basename "$1" .py)${value:+-$value}
. "$(dirname "$0")/../harness/tap.sh"
. "$harness/installers.sh"
. "$harness/old_version.sh"

case $option in
--client)
	python_client "$value" || skip_all "the packages of test/e2e/$value: $missing"
	PEERS_PYTHON=$client_dir/bin/python
	;;
--old-version)
	build_old_version "$value"
	set -- "$@" "$old_vecextd" "$old_stage_bin"
	;;
--older-peer) offer_older_peer "$value" ;;
?*) bail_out "run.sh has no option $option" ;;
esac
build_sidecar

unset TAP_FAULTS # nothing would read that file after exec
export PYTHONPATH=$e2e/cluster:$e2e/python:$e2e/schema:$e2e/cluster_sql:$e2e/dashboard:$e2e/embedded PYTHONDONTWRITEBYTECODE=1
export no_proxy=127.0.0.1,localhost${no_proxy:+,$no_proxy}
python=${PEERS_PYTHON:-/usr/bin/python3}
if grep -q '^def test_' "$e2e/$1"; then
	PYTEST_DISABLE_PLUGIN_AUTOLOAD=1 exec "$python" -P -m pytest "${@/#/$e2e/}"
fi
exec "$python" "$e2e/$1" "${@:2}"
