#!/usr/bin/env bash
# cluster_etcd_versions.test.sh: a change of etcd does not stop consensus.
# NEXT_ETCD names an etcd of the series after the installed one, which the cluster then goes to and back from.
# shellcheck source=test/harness/tap.sh
. "$(dirname "$0")/../harness/tap.sh"
# shellcheck source=test/harness/place.sh
. "$harness/place.sh"

if [ -z "${NEXT_ETCD:-}" ] && in_long_run "the next series of etcd"; then
	series=$(ETCD_UNSUPPORTED_ARCH=arm64 etcd --version | awk -F . '/^etcd Version/ { print "3." $2 + 1 }')
	has_tools micromamba || skip_all "$missing"
	cached etcd "$series" micromamba create -q -y -p ./usr --override-channels -c conda-forge "etcd=$series" || skip_all "$missing"
	NEXT_ETCD=$(place "$tap_work")/etcd
	install "$cached_dir/usr/bin/etcd" "$NEXT_ETCD"
	export NEXT_ETCD
fi
exec "$repo/test/e2e/cluster/run.sh" etcd_versions.py
