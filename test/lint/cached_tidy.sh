#!/usr/bin/env bash
# cached_tidy.sh: runs clang-tidy on a unit, unless the same input has passed before.
#
# usage: cached_tidy.sh CACHE LIST UNIT COMPILER_FLAG...     from the root of the tree
#
# LIST is a file with the paths whose findings count. The input is the tool's version, its options, the
# text of all that the unit includes, and which of that is in LIST. So other entries leave the unit cached.
set -euo pipefail
cache=$1 list=$2 unit=$3
shift 3

included=$(clang++-22 -M "$@" "$unit" | sed 's/^[^ ]*://; s/\\$//' | xargs realpath --relative-base=.)
checked=$(grep -xFf "$list" <<<"$included" | paste -sd '|')
key=$({
	clang++-22 --version && echo "$* $checked" && xargs b2sum "$0" .clang-tidy <<<"$included"
} | sha256sum | cut -d ' ' -f 1)
[ ! -e "$cache/$key" ] || exit 0

# The static analyzer would take several times as long.
clang-tidy-22 --quiet --checks='-clang-analyzer-*' --header-filter="(^|/)($checked)\$" "$unit" -- "$@"
mkdir -p "$cache"
touch "$cache/$key"
