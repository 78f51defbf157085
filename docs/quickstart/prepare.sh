#!/bin/sh
# prepare.sh: installs and checks all that the extension and vecextd need, before anything is compiled.
# Where they cannot be built, it says why, and names the ways that need no build there.
#
# usage: prepare.sh LIST...     the package lists for .ci/deps.sh
set -u
cd "$(dirname "$0")/../.." || exit 1

give_up() {
	cat >&2 <<END

$1 These ways work without building vecextd here:

  The image, wherever Docker runs:
      docker compose -f cluster/packaging/compose.yaml up --build
  The wheel, on Linux with glibc:
      make wheel      on Debian 12, and then here: pip install vecext-*.whl

docs/install.md describes them, and how to build only the extension.
END
	exit 1
}

system=$(uname -s)
[ "$system" = Linux ] || give_up "vecextd needs Linux, and this system is $system."
getconf GNU_LIBC_VERSION >/dev/null 2>&1 || give_up "vecextd needs glibc, and this system has another C library."

.ci/deps.sh "$@" || give_up "The packages for the build were not installed: see above."
cmake/prerequisites.sh || give_up "The extension cannot be built: see above."
for tool in bash curl flock realpath setsid; do
	command -v $tool >/dev/null || give_up "The program $tool was not found."
done
programs=$("${PG_CONFIG:-pg_config}" --bindir)
[ -x "$programs/postgres" ] || give_up "PostgreSQL's server is not installed: $programs has no postgres."

# CMake looks for the libraries of vecextd. This target compiles nothing.
# shellcheck disable=SC2086 # a list of words
cmake/build.sh cluster build/cluster commit ${CMAKE_FLAGS:-} >/dev/null ||
	give_up "A library of vecextd is missing or too old: see above, and .ci/packages-build.txt."
