# debian.sh: clean Debian systems in chroots, for tests that install packages.
# Sourced after tap.sh. It skips the script without root, debootstrap or a network. What runs in the system is
# ended and the system removed when the script ends.
#
#     debian_start SUITE [PACKAGE...]   sets root, the directory of a new system with these
#                          packages, mounts and network; nothing runs in it. A bare one
#                          and what apt downloads are kept in the cache
#     debian_packages      builds our packages and puts them into its /packages
#     debian_sources DIR   puts there what a clone of the working tree would have
#     debian_pip           gives pip there this machine's index and certificates
#     within COMMAND...    runs a command there as root; as USER COMMAND... as another
#     service_start USER DIR [NAME=VALUE...] COMMAND...   vecextd there, on ports of the
#                          test; sets url and returns when it is ready
#     service_end          ends it by SIGTERM, which is a case of the test
. "$harness/place.sh"

[ "$(id -u)" = 0 ] || lacks "a chroot needs root" || skip_all "$missing"
has_tools debootstrap || skip_all "$missing: .ci/deps.sh packages-deb.txt"

root=$(place "$tap_work")/root
archives=$test_cache/debian-archives
mkdir -p "$archives"

copy_archives() { # FROM TO
	[ ! -d "$1" ] || flock "$archives" rsync -dt --include='*.deb' --exclude='*' "$1/" "$2/"
}

debian_unmount() {
	local place
	for place in dev/shm proc; do
		! mountpoint -q "$root/$place" || umount "$root/$place" || umount -l "$root/$place"
	done
}

# Never into what is mounted there still.
debian_remove() {
	debian_unmount
	rm -rf --one-file-system "$root"
}

# Processes of the system are known by their root directory.
debian_end() {
	local process
	[ "$tap_failures" = 0 ] || tail -n 30 "$tap_work"/*.log | sed 's/^/# /'
	for process in /proc/[0-9]*; do
		[ "$(readlink "$process/root" 2>/dev/null)" != "$root" ] || kill -9 "${process#/proc/}" 2>/dev/null
	done
	copy_archives "$root/var/cache/apt/archives" "$archives"
	debian_remove
	tap_cleanup
}

debian_bootstrap() { # SUITE [PACKAGE...]
	local include mirror=http://deb.debian.org/debian
	include=$(IFS=, && echo "${*:2}")
	# debootstrap does not say why a download has failed.
	curl -sSfL -m 60 -o /dev/null "$mirror/dists/$1/Release" &&
		debootstrap --variant=minbase ${include:+"--include=$include"} "$1" "$root" "$mirror" &&
		tar -C "$root" --one-file-system --exclude='*.deb' -cf root.tar .
}

debian_start() {
	debian_remove
	trap debian_end EXIT
	cached "debian-$1" "$* $(uname -m)" debian_bootstrap "$@" || skip_all "$missing"
	debian_remove
	mkdir -p "$root" && tar -C "$root" --numeric-owner -xf "$cached_dir/root.tar" || bail_out "Debian cannot be unpacked"
	copy_archives "$archives" "$root/var/cache/apt/archives"
	cp /etc/resolv.conf /etc/hosts "$root/etc/"
	echo force-unsafe-io >"$root/etc/dpkg/dpkg.cfg.d/no-fsync"
	case $1 in
	bookworm | trixie) echo "deb http://deb.debian.org/debian-security $1-security main" >"$root/etc/apt/sources.list.d/security.list" ;;
	esac
	# No package may start a server here.
	printf '#!/bin/sh\nexit 101\n' >"$root/usr/sbin/policy-rc.d"
	chmod 755 "$root/usr/sbin/policy-rc.d"
	mount -t proc proc "$root/proc" && mount -t tmpfs tmpfs "$root/dev/shm" || bail_out "no mounts"
	download "Debian's lists" within apt-get -q --error-on=any update || skip_all "$missing"
}

# `make deb` empties build/deb, so suites take turns.
debian_packages() {
	flock 7
	[ -n "${VECEXT_DEB_BUILT:-}" ] || make -s -C "$repo" deb >"$tap_work/build.log" 2>&1 || { tail -n 40 "$tap_work/build.log"; bail_out "make deb fails"; }
	mkdir -p "$root/packages"
	cp "${VECEXT_DEB_DIR:-$repo/build/deb}"/*.deb "$root/packages/"
} 7>"$repo/build/deb.lock"

debian_sources() { # DIR
	mkdir -p "$root/$1"
	(cd "$repo" && git ls-files -z --cached --others --exclude-standard | tar -c --null --ignore-failed-read -T - 2>/dev/null) | tar -C "$root/$1" --no-same-owner -x
}

debian_pip() {
	local file
	for file in /etc/pip.conf ~/.pip/pip.conf "${XDG_CONFIG_HOME:-$HOME/.config}/pip/pip.conf" "${PIP_CONFIG_FILE:-}"; do
		[ ! -f "$file" ] || install -m 644 "$file" "$root/etc/pip.conf"
	done
	file=${PIP_CERT:-$(python3 -m pip config get global.cert 2>/dev/null || echo "${SSL_CERT_FILE:-/etc/ssl/certs/ca-certificates.crt}")}
	install -m 644 "$file" "$root/etc/pip-certificates.crt" || bail_out "no certificates for pip"
	variables+=(PIP_CERT=/etc/pip-certificates.crt)
	pass_on PIP_{INDEX_URL,EXTRA_INDEX_URL,TRUSTED_HOST,PROXY,DEFAULT_TIMEOUT}
}

pass_on() { # VARIABLE...
	local name
	for name; do
		[ -z "${!name:-}" ] || variables+=("$name=${!name}")
	done
}

variables=()
pass_on WERROR {http,https,no}_proxy {HTTP,HTTPS,NO}_PROXY
within() {
	chroot "$root" /usr/bin/env -i AWS_EC2_METADATA_DISABLED=true PATH=/usr/sbin:/usr/bin:/sbin:/bin HOME=/root LANG=C.UTF-8 DEBIAN_FRONTEND=noninteractive \
		${variables[@]+"${variables[@]}"} "$@"
}
as() { within setpriv --reuid="$1" --regid="$1" --init-groups -- "${@:2}"; }

# The ports are of this machine, where others may be in use.
service_start() {
	local user=$1 directory=$2 port
	port=$(free_port)
	shift 2
	url=http://127.0.0.1:$port
	(cd / && exec chroot "$root" /usr/bin/env -i AWS_EC2_METADATA_DISABLED=true PATH=/usr/bin:/bin QDRANT__SERVICE__HTTP_PORT="$port" QDRANT__SERVICE__GRPC_PORT="$((port + 1))" \
		setpriv --reuid="$user" --regid="$user" --init-groups -- sh -c 'cd "$0" && exec env "$@"' "$directory" "$@") >"$tap_work/vecextd.log" 2>&1 &
	service=$!
	wait_until 60 get -f -o /dev/null "$url/readyz"
	is "$(get "$url/readyz")" "all shards are ready" "the service serves"
}

service_end() {
	kill -TERM "$service"
	wait "$service"
	is $? 0 "the service ends in order"
}

get() { curl -s -m 20 "$@"; }
