#!/usr/bin/env bash
# linters.sh: suite "linters", standard linters on all files but those of test/lint/exempt.txt.
#
# usage: linters.sh [format] [shell] [python] [go] [cpp]     all by default
STAGE_BIN=unused
. "$(dirname "$0")/../tap.sh"
. "$harness/installers.sh"
cd "$repo" || exit 1

# files SUFFIX INTERPRETER: the files of a language, known by suffix or by first line.
files() {
	find .ci bench cluster cmake docs gpu sql src test -name node_modules -prune -o -type f ! -name '*.[od]' ! -name '*.pyc' \
		-exec awk -v suffix="[.]$1\$" -v head="^#!.*[ /]($2)\$" 'FILENAME ~ suffix || $0 ~ head { print FILENAME } { nextfile }' {} + |
		grep -vxFf test/lint/exempt.txt | sort
}

# check NAME FILES COMMAND...: one case.
check() {
	[ -n "$2" ] || bail_out "$1 has no files to check"
	ok "$1" xargs "${@:3}" <<<"$2"
}

# Each version of LLVM formats and warns differently, so only one can be the judge.
lint_format() {
	has_tools clang-format-16 || { skip clang-format "$missing" && return; }
	check "clang-format (make format applies it)" "$(test/lint/sources.sh)" clang-format-16 --dry-run -Werror
}

lint_shell() {
	check shellcheck "$(files sh 'sh|bash')" shellcheck --external-sources --source-path=SCRIPTDIR:test/harness:.
}

lint_python() {
	local tools sources
	python_client linters "$repo/test/lint/requirements.txt" || { skip "ruff and mypy" "$missing" && return; }
	tools=$client_dir
	sources=$(files py python3)
	check "ruff check" "$sources" "$tools/bin/ruff" check --output-format=concise
	check "ruff format" "$sources" "$tools/bin/ruff" format --diff
	check mypy "$(grep -v '^test/' <<<"$sources")" -n 1 "$tools/bin/mypy" --strict --ignore-missing-imports \
		--follow-imports=silent --cache-dir=build/mypy
}

# The Go client's scenario needs a newer Go than Debian 12 has, so only the checker is vetted.
lint_go() {
	local module=test/e2e/history/checker
	go_client history/checker || { skip "gofmt and go vet" "$missing" && return; }
	check gofmt "$(files go none)" sh -c '! gofmt -d "$@" 2>&1 | grep .' gofmt
	check "go vet" "$module" -I '{}' env -C '{}' go vet .
}

# Prints unity files of the C++ sources, part by part. clang-tidy spends most of its time in
# system headers, and so reads them once for many sources. A fuzzer has its own entry point, and
# so has the library of stand_in.cpp. posix.cpp has the same functions as linux.cpp, and none.cpp as snowball.cpp.
tidy_units() {
	local sources part parts=0
	sources=$(files cpp none | grep -vE '[/_]neon(_dot)?\.cpp$') # the suite arm64 checks those
	grep -E '(_fuzz|main|posix|stemmer/none|stand_in)\.cpp$' <<<"$sources"
	for part in src/core 'src/(?!core)' cluster test/unit/cluster 'test/unit/(?!cluster)' 'test/(?!unit)' bench cmake gpu; do
		parts=$((parts + 1))
		grep -P "^$part" <<<"$sources" | grep -vE '(_fuzz|main|posix|stemmer/none|stand_in)\.cpp$' | xargs -r cmake/unity.py "$1/$parts" ||
			[ "${PIPESTATUS[2]}" = 0 ] || return 1
	done
}

# A header is checked with the sources that include it.
lint_cpp() {
	local work=build/linters-cpp proto units
	has_tools clang-tidy-22 || { skip clang-tidy "$missing" && return; }
	mkdir -p "$work/messages"
	while read -r proto; do
		protoc --proto_path="${proto%/*}" --cpp_out="$work/messages" "$proto"
	done < <(find cluster -name '*.proto')
	units=$(tidy_units "$work") || bail_out "cmake/unity.py failed"
	files '(cpp|h)' none >"$work/checked"
	check clang-tidy "$units" -P "${JOBS:-$(nproc)}" -I '{}' \
		test/lint/cached_tidy.sh "$test_cache/clang-tidy" "$work/checked" '{}' -std=c++20 -w \
		-D_GNU_SOURCE -DSPDLOG_FMT_EXTERNAL -DSPDLOG_COMPILED_LIB -DVECEXT_TEST_DATA='"data"' \
		-Isrc -Iinclude -Icluster -Ibench -Itest/unit -isystem "$work/messages" \
		-isystem "$(pg_config --includedir)" -isystem "$(pg_config --includedir-server)"
}

[ $# != 0 ] || set -- format shell python go cpp
for language in "$@"; do
	case $language in
	format) lint_format ;;
	shell) lint_shell ;;
	python) lint_python ;;
	go) lint_go ;;
	cpp) lint_cpp ;;
	*) bail_out "no linter for $language" ;;
	esac
done
done_testing
