#!/bin/sh
# prerequisites.sh: names all that the extension's build lacks, before anything is compiled.
# It honours PG_CONFIG, CXX and CXXFLAGS, and looks where CMake will: in CMAKE_PREFIX_PATH, and for ICU by pkg-config.
pg_config=${PG_CONFIG:-pg_config} compiler=${CXX:-c++} status=0

lacks() {
	echo "The build needs $1." >&2
	status=1
}

# Prints one folder a line.
include_folders() {
	echo "${CMAKE_PREFIX_PATH:-}" | tr : '\n' | sed -n 's|.$|&/include|p'
	pkg-config --variable=includedir icu-uc 2>/dev/null
}

needs_header() { # HEADER WHAT
	include_folders | while read -r folder; do [ ! -e "$folder/$1" ] || echo found; done | grep -q found && return
	# shellcheck disable=SC2086 # lists of words
	printf '#if !__has_include(<%s>)\n#error\n#endif\n' "$1" | $compiler ${CXXFLAGS:-} -E -x c++ - >/dev/null 2>&1 ||
		lacks "$2: <$1> was not found"
}

if ! version=$("$pg_config" --version 2>/dev/null); then
	lacks "PostgreSQL's development files: $pg_config does not run. PG_CONFIG can name another pg_config"
elif [ "$(echo "$version" | sed 's/^[^0-9]*\([0-9]*\).*/\1/')" -lt 15 ]; then
	lacks "PostgreSQL 15 or later: $pg_config belongs to $version. PG_CONFIG can name another pg_config"
elif [ ! -e "$("$pg_config" --includedir-server)/postgres.h" ]; then
	lacks "the server's headers of $version: $("$pg_config" --includedir-server) has no postgres.h"
fi
command -v cmake >/dev/null || lacks "CMake: cmake was not found"
if $compiler --version >/dev/null 2>&1; then
	needs_header omp.h "OpenMP, which is libomp-dev for Clang"
	needs_header xsimd/xsimd.hpp xsimd
	needs_header unicode/uchar.h ICU
else
	lacks "a C++20 compiler: $compiler does not run"
fi
[ $status = 0 ] || echo "On Debian and Ubuntu, run \"make deps-extension\". docs/install.md has the packages of other systems." >&2
exit $status
