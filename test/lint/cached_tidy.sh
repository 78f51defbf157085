#!/usr/bin/env bash
# cached_tidy.sh: runs clang-tidy on a unit, unless the same input has passed before.
#
# usage: cached_tidy.sh CACHE HEADER_FILTER UNIT COMPILER_FLAG...     from the root of the tree
#
# The input is the text of the unit and of all its headers, the options and the tool's version. The
# filter follows from exempt.txt, which stands for it here, so that a new file leaves other units cached.
set -euo pipefail
cache=$1 filter=$2 unit=$3
shift 3

key=$({
	clang++-16 --version && echo "$*" && cat "$0" .clang-tidy && grep -E '[.](cpp|h)$' test/lint/exempt.txt &&
		clang++-16 -E -frewrite-includes "$@" "$unit"
} | sha256sum | cut -d ' ' -f 1)
[ ! -e "$cache/$key" ] || exit 0

# The static analyzer would take several times as long.
clang-tidy-16 --quiet --checks='-clang-analyzer-*' --header-filter="$filter" "$unit" -- "$@"
mkdir -p "$cache"
touch "$cache/$key"
