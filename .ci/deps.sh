#!/bin/sh
# deps.sh: installs missing Debian packages, as root or through sudo. It asks for nothing
# when all are there. New PostgreSQL and etcd packages would each start a server; here
# they do not.
#
# usage: deps.sh [LIST...]     files beside this one; by default all that CI needs
set -eu
here=$(cd "$(dirname "$0")" && pwd)
[ $# != 0 ] || set -- packages-build.txt packages-cluster.txt packages.txt packages-more.txt packages-dashboard.txt

if ! command -v dpkg-query >/dev/null; then
	echo "deps: not a Debian system; install the equivalents of these lists in .ci yourself: $*" >&2
	exit 0
fi

find_missing() {
	packages=$("$here/packages.sh" "$@")
	missing=
	for package in $packages; do
		state=$(dpkg-query -W -f '${db:Status-Status}' "$package" 2>/dev/null || true)
		[ "$state" = installed ] || missing="$missing $package"
	done
}
find_missing "$@"
if [ -z "$missing" ]; then
	echo "deps: all packages are installed"
	exit 0
fi

as_root=
if [ "$(id -u)" != 0 ]; then
	if ! command -v sudo >/dev/null; then
		echo "deps: this needs root; run as root: $here/deps.sh $*" >&2
		exit 1
	fi
	as_root=sudo
fi

# apt's output is shown only when something goes wrong: it is long.
log=$(mktemp)
no_server= no_etcd=
clean_up() {
	rm -f "$log"
	[ -z "$no_server" ] || $as_root rm -f "$no_server"
	if [ -n "$no_etcd" ]; then
		$as_root systemctl -q unmask --runtime etcd.service
		$as_root systemctl -q disable etcd.service || true # it is absent if apt failed
	fi
}
trap clean_up EXIT
trap 'exit 130' HUP INT TERM
apt() {
	$as_root env DEBIAN_FRONTEND=noninteractive apt-get -q -y -o Dpkg::Use-Pty=0 "$@" >>"$log" 2>&1 ||
		{ cat "$log" >&2; echo "deps: apt-get $1 failed, see above" >&2; exit 1; }
}
echo "deps: apt-get update"
apt update
find_missing "$@"
echo "deps: installing$missing"
echo "deps: apt-get install (some minutes on a bare machine)"
if ! ls /usr/lib/postgresql/*/bin/postgres >/dev/null 2>&1; then
	no_server=/etc/postgresql-common/createcluster.d/vecext-deps.conf
	$as_root mkdir -p "${no_server%/*}"
	echo 'create_main_cluster = false' | $as_root tee "$no_server" >/dev/null
fi
# vecextd runs its own etcd. An etcd service that the machine already has is left alone.
if [ "${missing#*etcd-server}" != "$missing" ] && [ -d /run/systemd/system ] && ! systemctl cat etcd.service >/dev/null 2>&1; then
	$as_root systemctl -q mask --runtime etcd.service
	no_etcd=yes
fi
# shellcheck disable=SC2086 # a list of words
apt install --no-install-recommends $missing
server=$(echo "$packages" | sed -n 's/^postgresql-\([0-9]*\)$/\1/p')
[ -z "$no_server" ] || [ -z "$server" ] ||
	echo "deps: PostgreSQL is installed, without a server; to have one: sudo pg_createcluster $server main --start"
echo "deps: done"
