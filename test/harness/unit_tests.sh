#!/usr/bin/env bash
# unit_tests.sh: builds unit tests with CMake and prints ctest's results as TAP.
#
# usage: [UNIT_SOURCE=test/unit] [UNIT_TARGET=all] [UNIT_FOLDER=.] [UNIT_EXCLUDE=REGEX] unit_tests.sh BUILD_DIR [cmake options]
set -euo pipefail
cd "$(dirname "$0")/../.."
build=$1
shift
cmake/build.sh "${UNIT_SOURCE:-test/unit}" "$build" "${UNIT_TARGET:-all}" "$@"
# A test of the core needs a locale with a decimal comma, which few systems have generated.
# With LOCPATH, glibc leaks a block while vecextd's libraries load, and LeakSanitizer reports that.
if [[ ${UNIT_TARGET:-} != @(cluster|gpu)_unit ]]; then
	mkdir -p "$build/locales"
	[ -d "$build/locales/de_DE.UTF-8" ] || localedef -i de_DE -f UTF-8 "$build/locales/de_DE.UTF-8" || true
	LOCPATH=$(realpath "$build/locales"):/usr/lib/locale
	export LOCPATH
fi
ctest --test-dir "$build/${UNIT_FOLDER:-}" --parallel "$(nproc)" --output-on-failure --timeout 900 ${UNIT_EXCLUDE:+--exclude-regex "$UNIT_EXCLUDE"} | awk '
	{ print "# " $0 }
	/^ *[0-9]+\/[0-9]+ +Test +#/ {
		match($0, /#[0-9]+: [^ ]+/)
		name = substr($0, RSTART, RLENGTH)
		sub(/^#[0-9]+: /, "", name)
		cases++
		if (/   Passed +[0-9.]+ sec/) print "ok " cases " - " name
		else if (/Skipped +[0-9.]+ sec/) print "ok " cases " - " name " # SKIP"
		else print "not ok " cases " - " name
	}
	END { print "1.." cases + 0; exit cases == 0 }'
