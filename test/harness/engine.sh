# shellcheck shell=bash
# engine.sh: a private Docker engine, from Debian's packages in the cache. Source it after tap.sh, as root.
#
# It never uses the machine's engine, installs nothing, and changes none of the machine's links or firewall rules.
#
#     engine_create        makes its folder, and points `docker` at it
#     engine_start build   in the machine's network, for `docker build --network host`. Containers have no network.
#     engine_start run     in a network of its own. All ports are free there, and nothing can leave.
#     beside_engine COMMAND...   runs a client in that network
#     engine_remove        removes the containers, the engine, its cgroups and its folder

engine_packages=(docker.io containerd runc tini libdevmapper1.02.1 libseccomp2
	iptables libip4tc2 libip6tc2 libxtables12 libmnl0 libnftnl11 libnetfilter-conntrack3 libnfnetlink0)
engine='' engine_pid='' engine_cgroup=vecext-test/$$

engine_create() {
	has_tools unshare nsenter ip || skip_all "${missing:?}"
	unshare --mount --cgroup --net true || lacks "namespaces cannot be made here" || skip_all "$missing"
	[ ! -e /sys/class/net/docker0 ] || lacks "an engine without a bridge would remove this machine's docker0" ||
		skip_all "$missing"
	cached docker "${engine_packages[*]} $(uname -m)" \
		"${harness:?}/debian_unpack.sh" deb bookworm "${engine_packages[*]}" root || skip_all "$missing"
	engine_root=${cached_dir:?}/root
	# The path of a socket must be short.
	engine=$(mktemp -d /var/tmp/vecext-engine.XXXX) || bail_out "no folder for the engine"
	mkdir -p "$engine"/{bin,firewall,client/cli-plugins}
	ln -s "$engine_root/usr/bin/docker" "$engine/bin/"
	ln -s "$engine_root/usr/sbin/xtables-nft-multi" "$engine/firewall/iptables"
	! hash docker-compose 2>/dev/null || ln -s "$(command -v docker-compose)" "$engine/client/cli-plugins/"
	unset "${!DOCKER_@}" "${!COMPOSE_@}" "${!TESTCONTAINERS_@}"
	export PATH=$engine/bin:$PATH DOCKER_HOST=unix://$engine/sock DOCKER_CONFIG=$engine/client DOCKER_BUILDKIT=1
	: >"${tap_work:?}/engine.log"
}

engine_start() { # build|run
	local libraries path=$engine_root/usr/sbin:$engine_root/usr/bin:$PATH network=() flags=()
	engine_stop
	libraries=$(uname -m)-linux-gnu
	if [ "$1" = build ]; then
		flags=(--bridge none --iptables=false --ip6tables=false --ip-forward=false --ip-masq=false)
	else
		network=(--net sh -c 'ip link set lo up && exec "$@"' sh) path=$engine/firewall:$path
	fi
	PATH=$path LD_LIBRARY_PATH=$engine_root/usr/lib/$libraries:$engine_root/lib/$libraries \
		XTABLES_LIBDIR=$engine_root/usr/lib/$libraries/xtables \
		unshare --mount --cgroup "${network[@]}" "$harness/private_dockerd.sh" "$engine" "$engine_cgroup" \
		--init-path "$engine_root/usr/bin/tini-static" "${flags[@]}" >>"$tap_work/engine.log" 2>&1 &
	engine_pid=$!
	wait_until 60 ended_or "$engine_pid" quietly docker version && ! has_ended "$engine_pid" && return
	bail_out "the engine does not start$(echo && diag "$(tail -n 20 "$tap_work/engine.log")")"
}

beside_engine() { nsenter --target "$engine_pid" --net "$@"; }

engine_stop() {
	[ -n "$engine_pid" ] || return 0
	docker ps --all --quiet 2>/dev/null | xargs -r docker rm --force --volumes >/dev/null
	kill "$engine_pid" 2>/dev/null
	wait "$engine_pid"
	engine_pid=''
}

engine_remove() {
	[ -n "$engine" ] || return 0
	engine_stop
	find /sys/fs/cgroup -depth -type d \( -path "*/$engine_cgroup" -o -path "*/$engine_cgroup/*" \) -delete 2>/dev/null
	# This fails while another suite has an engine.
	find /sys/fs/cgroup -depth -type d -name "${engine_cgroup%/*}" -delete 2>/dev/null
	rm -rf --one-file-system "$engine"
}
