#!/bin/sh
# build.sh: configures a CMake build if that is needed, and builds a target with JOBS jobs.
# Callers of one build directory take turns, because several builds share build/core.
#
# usage: build.sh SOURCE_DIR BUILD_DIR [TARGET [CMAKE_OPTION...]]
set -eu
source=$1 build=$2 target=${3:-all}
shift $(($# < 3 ? $# : 3))
mkdir -p "$build"
exec 7>"$build/lock"
! command -v flock >/dev/null || flock 7

# The job server of a calling make is not passed on, and the inner make would warn of that.
unset MAKEFLAGS MAKELEVEL
if [ $# != 0 ] || [ ! -e "$build/cmake_install.cmake" ]; then
	cmake -S "$source" -B "$build" "$@" >/dev/null
fi
cmake --build "$build" --target "$target" -j "${JOBS:-$("$(dirname "$0")/jobs.sh")}"
