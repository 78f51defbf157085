# peers.sh: starts and stops the demo's peers, which are numbered 1 to 3. Sourced by run.sh,
# which sets `where` (their folder), VECEXTD and STAGE_BIN.
# shellcheck shell=bash

fail() {
	echo "$*" >&2
	exit 1
}

read_ports() {
	read -ra ports <<<"${VECEXT_CLUSTER_PORTS:-6343 6353 6363}"
	[[ "${ports[*]} " =~ ^([1-9][0-9]{0,4}\ ){3}$ ]] ||
		fail "VECEXT_CLUSTER_PORTS must be three ports with spaces between them, not \"${ports[*]}\"."
}

url_of() { echo "http://127.0.0.1:${ports[$1 - 1]}"; }
uri_of() { echo "http://127.0.0.1:$((ports[$1 - 1] + 2))"; }
folder_of() { echo "${where:?}/peer$1"; }
pid_of() { cat "$(folder_of "$1")/vecextd.pid" 2>/dev/null; }
socket_of() { sed -n 5p "$(folder_of "$1")/storage/postgres/data/postmaster.pid"; }

# A pid file may be older than the machine's last start, so the process must also write our log.
is_running() { [ "/proc/$(pid_of "$1")/fd/1" -ef "$(folder_of "$1")/vecextd.log" ]; }

refuse_used_ports() {
	local first port
	for first in "${ports[@]}"; do
		for port in "$first" $((first + 1)) $((first + 2)); do
			! grep -qsE ":$(printf %04X "$port") 0+:0000 0A" /proc/net/tcp /proc/net/tcp6 ||
				fail "Port $port is in use. To take others: VECEXT_CLUSTER_PORTS='26343 26353 26363' make cluster-demo"
		done
	done
}

# The peers share this machine, so each takes little memory and none keeps to particular cores.
launch_peer() (
	port=${ports[$1 - 1]} flags=(--uri "$(uri_of "$1")")
	[ "$1" = 1 ] || flags+=(--bootstrap "$(uri_of 1)")
	echo "peer $1: vecextd ${flags[*]}"
	mkdir -p "$(folder_of "$1")"
	cd "$(folder_of "$1")" || exit
	unset "${!QDRANT_@}" # they are meant for another server
	exec >vecextd.log 2>&1 </dev/null
	QDRANT__SERVICE__HOST=127.0.0.1 QDRANT__SERVICE__HTTP_PORT=$port QDRANT__SERVICE__GRPC_PORT=$((port + 1)) \
		QDRANT__CLUSTER__P2P__PORT=$((port + 2)) VECEXT__POSTGRES__BIN_DIR=$STAGE_BIN \
		VECEXT__POSTGRES__SHARED_BUFFERS_MB=128 VECEXT__POSTGRES__KEEP_TO_CORES=false \
		setsid "$VECEXTD" "${flags[@]}" &
	echo $! >vecextd.pid
)

await_peer() {
	local deadline=$((SECONDS + 300))
	until curl -sf --noproxy '*' -m 5 -o /dev/null "$(url_of "$1")/readyz"; do
		if ! is_running "$1" || ((SECONDS > deadline)); then
			tail -n 20 "$(folder_of "$1")/vecextd.log" >&2
			stop_peers
			fail "Peer $1 did not become ready."
		fi
		sleep 0.2
	done
}

start_peers() {
	local peer
	refuse_used_ports
	launch_peer 1
	# New peers need the first one. Old ones start together, because they need a majority.
	[ -d "$(folder_of 2)" ] || await_peer 1
	launch_peer 2
	launch_peer 3
	for peer in 1 2 3; do
		await_peer $peer
		echo "Peer $peer listens on $(url_of $peer)"
	done
}

# Its PostgreSQL and its etcd end with it.
kill_peer() {
	echo "peer $1: kill -9 $(pid_of "$1")"
	kill -KILL "$(pid_of "$1")"
	while is_running "$1"; do sleep 0.1; done
}

stop_peers() {
	local peer deadline=$((SECONDS + 120))
	for peer in 1 2 3; do
		! is_running $peer || kill -TERM "$(pid_of $peer)"
	done
	for peer in 1 2 3; do
		while is_running $peer; do
			((SECONDS < deadline)) || fail "Peer $peer does not stop; see $(folder_of $peer)/vecextd.log."
			sleep 0.1
		done
		rm -f "$(folder_of $peer)/vecextd.pid"
	done
}
