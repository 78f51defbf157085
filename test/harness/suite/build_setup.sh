#!/usr/bin/env bash
# build_setup.sh: suite "build_setup". The package lists resolve on other systems, whose archives are played
# by small lists, and make says what it lacks.
STAGE_BIN=unused
. "$(dirname "$0")/../tap.sh"
cd "$repo" || exit 1
unset MAKEFLAGS MAKELEVEL

targets() { sed -n 's/^\.PHONY: //p' Makefile | xargs -n 1 | sort; }
is "$(make help | awk 'NR > 1 { print $1 }' | sort)" "$(targets)" "make help lists every target"
fails "make fails without PostgreSQL" make PG_CONFIG=/absent/pg_config
like "$(make install PG_CONFIG=/absent/pg_config 2>&1)" '/absent/pg_config does not run' "make install names what is missing"
like "$(make CXX=absent++ 2>&1)" 'absent[+]+ does not run' "so it does for the compiler"
# shellcheck disable=SC2016 # make's variable
werrors() { make -s -f extension.mk flags WERROR="$1" --eval 'flags: ; @echo $(PG_CXXFLAGS)' | grep -c -- -Werror; }
is "$(werrors '') $(werrors yes)" "0 1" "warnings are errors only on request"

rm -rf "$tap_work/installed" && mkdir "$tap_work/installed"
# shellcheck disable=SC2016 # make's variables
is "$(HOME=$tap_work PATH=$tap_work/installed:$PATH make -s launcher --eval 'ccache: ; install /dev/null "$(HOME)/installed/ccache"' \
	--eval 'launcher: ccache ; echo "$$CMAKE_CXX_COMPILER_LAUNCHER"')" "$tap_work/installed/ccache" "a run uses the ccache that it has installed"

# A PostgreSQL without NLS, whose old glibc had <xlocale.h>.
mkdir -p "$tap_work/postgresql"
{ echo '#include <xlocale.h>' && grep -v 'define ENABLE_NLS' "$(pg_config --includedir-server)/pg_config.h"; } >"$tap_work/postgresql/pg_config.h"
cp "$(pg_config --includedir-server)"/{c,postgres}.h "$tap_work/postgresql/"
printf '#include "pg/compat.h"\n#ifdef ENABLE_NLS\n#error\n#endif\n#include <locale>\n#include <chrono>\n' >"$tap_work/late.cpp"
# shellcheck disable=SC2016 # make's variables
ok "standard headers can follow those of a PostgreSQL without NLS" make -s -f extension.mk late FOLDER="$tap_work" \
	--eval 'late: ; $(COMPILER_CXX) -std=c++20 -fsyntax-only -isystem $(FOLDER)/postgresql $(CPPFLAGS) $(FOLDER)/late.cpp'

# quickstart_with PROGRAM SCRIPT: what it says where that program is the script.
quickstart_with() {
	rm -rf "$tap_work/programs" && mkdir "$tap_work/programs"
	printf '#!/bin/sh\n%s\n' "$2" >"$tap_work/programs/$1"
	chmod +x "$tap_work/programs/$1"
	PATH=$tap_work/programs:$PATH make quickstart 2>&1 && echo "It went on."
}
ways='docker compose -f cluster/packaging/compose.yaml.*make wheel.*Error 1$'
like "$(quickstart_with uname 'echo Darwin')" "needs Linux, and this system is Darwin.*$ways" "on a Mac, the quickstart names what works"
like "$(quickstart_with getconf 'exit 1')" "needs glibc.*$ways" "so it does with musl"
like "$(quickstart_with cmake 'echo No gRPC >&2; exit 1')" "No gRPC.*A library of vecextd is missing.*$ways" "and without a library, before it compiles"

has_tools apt-cache || { skip "package lists" "$missing" && done_testing && exit; }
mkdir -p "$tap_work/empty"
printf '%s\n' "Dir \"$tap_work/empty\";" "Dir::State::status \"$tap_work/archive\";" \
	'Dir::Cache { pkgcache ""; srcpkgcache ""; };' >"$tap_work/apt.conf"
offer() { printf 'Package: %s\nStatus: install ok installed\nArchitecture: all\nVersion: 1\nDepends: %s\n\n' "$@" >"$tap_work/archive"; }
# names PG_CONFIG: on a system where nothing is installed.
names() {
	APT_CONFIG=$tap_work/apt.conf DPKG_ADMINDIR=$tap_work/empty PG_CONFIG=$1 .ci/packages.sh packages-build.txt packages-more.txt 2>&1 |
		grep -E '^(postgresql-[0-9]+|clang(-16)?)$|needs' | xargs
}
offer postgresql postgresql-16 postgresql-16 libc6 clang-16 libc6
is "$(names absent)" "postgresql-16 clang-16" "the distribution decides without a pg_config"
offer postgresql postgresql-17 postgresql-17 libc6
is "$(names absent)" "postgresql-17 clang" "a missing version falls back to the default one"
is "$(names /usr/lib/postgresql/18/bin/pg_config)" "postgresql-18 clang" "PG_CONFIG chooses a version before it is installed"
printf '#!/bin/sh\necho "%s"\n' "$tap_work" | tee "$tap_work/postgres" >"$tap_work/pg_config"
chmod +x "$tap_work/postgres" "$tap_work/pg_config"
is "$(names "$tap_work/pg_config")" clang "a PostgreSQL from source needs no packages"
offer postgresql postgresql-14 postgresql-14 libc6
like "$(names absent)" "needs PostgreSQL 15 or later, not 14" "an older one is refused"
done_testing
