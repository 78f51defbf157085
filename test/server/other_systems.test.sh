#!/usr/bin/env bash
# other_systems.test.sh: the extension's sources pass Clang's syntax check with the headers of macOS and of musl,
# which the PyPI package ziglang brings. Nothing is linked or run, and PostgreSQL's headers are those of this machine.
STAGE_BIN=unused
. "$(dirname "$0")/../harness/tap.sh"
. "$harness/installers.sh"
cd "$repo" || exit 1

echo ziglang==0.17.1 >"$tap_work/requirements.txt"
python_client ziglang "$tap_work/requirements.txt" || skip_all "$missing"
zig=$(echo "${client_dir:?}"/lib/python*/site-packages/ziglang)
export ZIG_GLOBAL_CACHE_DIR=$tap_work/zig ZIG_LOCAL_CACHE_DIR=$tap_work/zig

# The other libraries come from this machine, without its C library.
libraries=$tap_work/include
rm -rf "$libraries" "$tap_work/units"
mkdir -p "$libraries/sys"
ln -s /usr/include/{unicode,xsimd,libstemmer.h} "$(dirname "$(echo /usr/include/*/curl/curl.h)")" "$libraries/"
echo 'extern "C" int omp_get_thread_num();' >"$libraries/omp.h"
# Linux's PostgreSQL asks for these.
touch "$libraries"/{libintl.h,sys/prctl.h}
echo 'extern "C" char *gettext(const char *), *dgettext(const char *, const char *);' >"$libraries/libintl.h"

mapfile -t apart < <(find src/core -name '*.cpp' | grep -E '[/_](avx2|avx512|neon|neon_dot|portable)\.cpp$|/(platform|stemmer)/')
mapfile -t core < <(find src/core -name '*.cpp' | grep -vFx -f <(printf '%s\n' "${apart[@]}"))
mapfile -t extension < <(find src -name '*.cpp' ! -path 'src/core/*' ! -path 'src/alias/*')
mapfile -t units < <(cmake/unity.py "$tap_work/units/core" "${core[@]}" && cmake/unity.py "$tap_work/units/extension" "${extension[@]}")
at_least ${#units[@]} 2 "the sources form groups"

# check_system NAME ZIG_TARGET OWN_SOURCES: the last is a pattern for the sources of that system and CPU.
check_system() {
	local options source
	# Zig's own call of Clang cannot stop after the syntax check, and hides what an older macOS lacks.
	: >"$tap_work/empty.cpp"
	rm -rf "$tap_work/zig"
	mapfile -t options < <(ZIG_VERBOSE_CC=1 "$zig/zig" c++ -target "$2" -c "$tap_work/empty.cpp" -o "$tap_work/empty.o" 2>&1 |
		grep -oE -- '-target [a-z][^ ]*|-isystem [^ ]*|-D_LIBC[^ ]*' | tr ' ' '\n')
	[ "$1" != macOS ] || options=("${options[@]/VENDOR_AVAILABILITY_ANNOTATIONS=0/VENDOR_AVAILABILITY_ANNOTATIONS=1}")
	# Zig's <cfloat> lacks these for macOS.
	options+=(-DFLT_MAX=__FLT_MAX__ -DDBL_MAX=__DBL_MAX__)
	for source in "${units[@]}" src/alias/stand_in.cpp $(printf '%s\n' "${apart[@]}" | grep -E "portable|/stemmer/|$3"); do
		ok "$1: ${source#"$tap_work/units/"}" "$zig/zig" clang -std=c++20 -fsyntax-only -w -nostdinc -D_GNU_SOURCE "${options[@]}" \
			-Isrc -Iinclude -isystem "$(pg_config --includedir-server)" -idirafter "$libraries" "$source"
	done
}
check_system macOS aarch64-macos.13.3 'neon|posix'
check_system musl x86_64-linux-musl linux
done_testing
