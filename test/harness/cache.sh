# shellcheck shell=bash
# cache.sh: downloads and installations that all clones share. tap.sh sources it.
#
# They live in VECEXT_TEST_CACHE, by default ~/.cache/vecext-tests. You can delete it between runs.
# A step that cannot be done here sets `missing` and returns 1, and its caller skips what needs it.
# Only a missing tool or network counts as that. Any other failure ends the suite.

test_cache=${VECEXT_TEST_CACHE:-${XDG_CACHE_HOME:-${HOME:-/nonexistent}/.cache}/vecext-tests}
mkdir -p "$test_cache" 2>/dev/null && [ -w "$test_cache" ] || test_cache=${repo:?}/build/cache

# What pip, npm, Go, Maven, cargo, apt, curl and micromamba print without a network.
no_network='Temporary failure (in name )?resol|Name or service not known|(Could not|Couldn.t) (resolve (host|proxy)|connect to)'
no_network+='|[Nn]etwork is unreachable|[Cc]onnection refused|no such host|Unknown host|[Cc]onnect(ion)? timed out'
no_network+='|ConnectTimeoutError|i/o timeout|code (ENOTFOUND|EAI_AGAIN|ECONNREFUSED|ENETUNREACH|ETIMEDOUT)'

# lacks REASON: sets `missing` and returns 1. With CI=true, it fails the suite instead.
lacks() {
	missing=$1
	[ "${CI:-}" != true ] || bail_out "$missing, and CI=true allows no skip for that"
	return 1
}

# has_tools PROGRAM...
has_tools() {
	local tool
	for tool; do
		command -v "$tool" >/dev/null || lacks "$tool is not installed" || return 1
	done
}

# download NAME COMMAND...: runs a command or function that needs the network.
download() {
	local log=${tap_work:?}/install.log
	("${@:2}") >"$log" 2>&1 && return
	grep -qE "$no_network" "$log" || bail_out "the installation of $1 failed$(echo && diag "$(tail -n 20 "$log")")"
	diag "$(tail -n 5 "$log")"
	lacks "$1 cannot be downloaded without a network"
}

# cached NAME KEY COMMAND...: sets cached_dir. The command fills that directory, which is also its
# working directory, once for each KEY. Put all that decides the contents into KEY.
cached() {
	cached_dir=$test_cache/$1-$(sha256sum <<<"$2" | cut -c 1-12)
	{ [ -e "$cached_dir.done" ] && [ -d "$cached_dir" ]; } || download "$1" fill_cached_dir "${@:3}"
}

fill_cached_dir() {
	{ mkdir -p "$test_cache" && exec 8>"$cached_dir.lock" && flock 8; } || return
	[ ! -e "$cached_dir.done" ] || [ ! -d "$cached_dir" ] || return 0
	rm -rf "$cached_dir" "$cached_dir.done" && mkdir "$cached_dir" && cd "$cached_dir" && "$@" 8>&- && touch "$cached_dir.done"
}
