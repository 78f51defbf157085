#!/usr/bin/env bash
# build_time.sh: measures `make quickstart` of a commit in a fresh clone, without help
# from a compiler cache. Compare two commits on one machine by their CPU time.
#
# usage: build_time.sh [--fill-cache] [--check] COMMIT DIR
#
#   --fill-cache   write to ccache for later builds, but never read from it
#   --check        measure `make check` afterwards
#
# DIR must be new. It gets the clone, the logs, the totals in "times", and a line for
# each compiler call in "compiler". VECEXT_PORT and JOBS are passed on to make.
set -euo pipefail
repo=$(cd "$(dirname "$0")/.." && pwd)

usage() {
	sed -n '2,/^set/ { /^set/d; s/^# \{0,1\}//p }' "$0" >&2
	exit 2
}

cache=CCACHE_DISABLE check=no
while [[ ${1:-} = -* ]]; do
	case $1 in
	--fill-cache) cache=CCACHE_RECACHE ;;
	--check) check=yes ;;
	*) usage ;;
	esac
	shift
done
[ $# = 2 ] || usage
commit=$(git -C "$repo" rev-parse --verify "$1^{commit}")
dir=$(realpath -m "$2")
mkdir "$dir" "$dir/bin"
git clone -q --no-checkout "$repo" "$dir/clone"
git -C "$dir/clone" checkout -q --detach "$commit"

# The Makefile starts every compiler through the first ccache on the PATH.
cat >"$dir/bin/ccache" <<END
#!/usr/bin/env bash
TIMEFORMAT="%1U %1S \${!#}"
{ time $(command -v ccache) "\$@" 2>&8; } 8>&2 2>>"$dir/compiler"
END
chmod +x "$dir/bin/ccache"
export PATH=$dir/bin:$PATH "$cache=1"

# measure NAME SCRIPT
measure() {
	echo "make $1 (output in $dir/$1.log)"
	(cd "$dir/clone" && "$repo/test/harness/timed.py" "$dir/times" "$1" sh -c "$2") >"$dir/$1.log" 2>&1 ||
		{ tail "$dir/$1.log" >&2; return 1; }
	awk 'END { printf "  %d s, %d s of CPU, largest process %d MB\n", $1, $2, $3 }' "$dir/times"
}

measure quickstart 'trap "make stop" EXIT; make quickstart'
[ $check = no ] || measure check 'make check'
echo "The slowest compiler calls, in seconds of CPU:"
awk '{ printf "%8.1f  %s\n", $1 + $2, $3 }' "$dir/compiler" | sort -rn | sed -n 1,10p
