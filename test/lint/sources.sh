#!/bin/sh
# sources.sh: prints the C++ files that are ours, one a line. For the checks and
# for `make format`.
cd "$(dirname "$0")/../.."
for dir in include src test bench cluster cmake gpu; do
	[ ! -d "$dir" ] || find "$dir" -name node_modules -prune -o -type f \( -name '*.cpp' -o -name '*.h' -o -name '*.hpp' \) -print
done | sort
