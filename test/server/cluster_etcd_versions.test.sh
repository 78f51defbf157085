#!/usr/bin/env bash
# cluster_etcd_versions.test.sh: a change of etcd does not stop consensus.
# NEXT_ETCD names an etcd of the series after the installed one, which the cluster then goes to and back from.
. "$(dirname "$0")/../harness/tap.sh"
. "$harness/place.sh"

if [ -z "${NEXT_ETCD:-}" ] && in_long_run "the next series of etcd"; then
	# Debian 12 has etcd 3.4, and Debian 13 has 3.5.
	has_tools apt-get || skip_all "$missing"
	cached etcd "trixie $(uname -m)" "$harness/debian_unpack.sh" deb trixie etcd-server root || skip_all "$missing"
	NEXT_ETCD=$(place "$tap_work")/etcd
	install "$cached_dir/root/usr/bin/etcd" "$NEXT_ETCD"
	export NEXT_ETCD
fi
exec "$repo/test/e2e/run.sh" cluster/etcd_versions.py
