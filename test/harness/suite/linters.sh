#!/usr/bin/env bash
# linters.sh: suite "linters", standard linters on all files but those of test/lint/exempt.txt.
#
# usage: linters.sh [shell] [python] [go] [cpp]     all by default
set -uo pipefail
cd "$(dirname "$0")/../../.." || exit 1
cases=0 status=0

# files SUFFIX INTERPRETER: the files of a language, known by suffix or by first line.
files() {
	find .ci bench cluster cmake docs sql src test -name node_modules -prune -o -type f ! -name '*.[od]' ! -name '*.pyc' \
		-exec awk -v suffix="[.]$1\$" -v head="^#!.*[ /]($2)\$" 'FILENAME ~ suffix || $0 ~ head { print FILENAME } { nextfile }' {} + |
		grep -vxFf test/lint/exempt.txt | sort
}

# check NAME FILES COMMAND...: one case.
check() {
	local output
	cases=$((cases + 1))
	if [ -z "$2" ]; then
		echo "ok $cases - $1 # SKIP no files to check"
	elif output=$(xargs "${@:3}" <<<"$2" 2>&1); then
		echo "ok $cases - $1"
	else
		status=1
		echo "not ok $cases - $1"
		printf '%s\n' "$output" | sed 's/^/#   /'
	fi
}

lint_shell() {
	check shellcheck "$(files sh 'sh|bash')" shellcheck --external-sources --source-path=SCRIPTDIR:test/harness:.
}

install_python_linters() {
	cmp -s test/lint/requirements.txt "$1/installed" && return
	python3 -m venv "$1" && "$1/bin/pip" install -q --disable-pip-version-check -r test/lint/requirements.txt &&
		cp test/lint/requirements.txt "$1/installed"
}

lint_python() {
	local tools=build/linters sources
	if ! install_python_linters "$tools"; then
		echo "ok $((++cases)) - ruff and mypy # SKIP they cannot be installed from the Python package registry"
		return
	fi
	sources=$(files py python3)
	check "ruff check" "$sources" "$tools/bin/ruff" check --output-format=concise
	check "ruff format" "$sources" "$tools/bin/ruff" format --diff
	check mypy "$(grep -v '^test/' <<<"$sources")" -n 1 "$tools/bin/mypy" --strict --ignore-missing-imports \
		--follow-imports=silent --cache-dir=build/mypy
}

# The Go client's scenario needs a newer Go than Debian 12 has, so only the checker is vetted.
lint_go() {
	local module=test/e2e/history/checker
	if ! (cd "$module" && go mod download); then
		echo "ok $((++cases)) - gofmt and go vet # SKIP go is not installed, or the proxy of Go modules cannot be reached"
		return
	fi
	check gofmt "$(files go none)" sh -c '! gofmt -d "$@" 2>&1 | grep .' gofmt
	check "go vet" "$module" -I '{}' env -C '{}' go vet .
}

# Prints unity files of the C++ sources, part by part. clang-tidy spends most of its time in
# system headers, and so reads them once for many sources. A fuzzer has its own entry point.
tidy_units() {
	local sources part parts=0
	sources=$(files cpp none | grep -vE '[/_]neon(_dot)?\.cpp$') # the suite arm64 checks those
	grep -E '(_fuzz|main)\.cpp$' <<<"$sources"
	for part in src/core 'src/(?!core)' cluster test/unit/cluster 'test/unit/(?!cluster)' 'test/(?!unit)' bench cmake; do
		parts=$((parts + 1))
		grep -P "^$part" <<<"$sources" | grep -vE '(_fuzz|main)\.cpp$' | xargs -r cmake/unity.py "$1/$parts" ||
			[ "${PIPESTATUS[2]}" = 0 ] || return 1
	done
}

# The check for empty optionals now and then runs forever on code that it passes in the next run.
# A run is ended by SIGKILL after 6 CPU minutes and repeated. The last one has no limit.
# shellcheck disable=SC2016 # the inner shell expands it
again_if_hung='for _ in 1 2; do (ulimit -t 360; exec "$@"); status=$?; [ $status = 137 ] || exit $status; done; exec "$@"'

# Without the static analyzer, which takes several times as long. A header is checked with
# the sources that include it.
lint_cpp() {
	local work=build/linters-cpp proto units checked
	mkdir -p "$work/messages"
	while read -r proto; do
		protoc --proto_path="${proto%/*}" --cpp_out="$work/messages" "$proto"
	done < <(find cluster -name '*.proto')
	units=$(tidy_units "$work") || { echo "Bail out! cmake/unity.py failed" && exit 1; }
	checked=$(files '(cpp|h)' none | paste -sd '|')
	check clang-tidy "$units" -P "${JOBS:-$(nproc)}" -I '{}' sh -c "$again_if_hung" tidy \
		clang-tidy-16 --quiet --checks='-clang-analyzer-*' --header-filter="(^|/)($checked)\$" '{}' -- -std=c++20 -w \
		-D_GNU_SOURCE -DSPDLOG_FMT_EXTERNAL -DSPDLOG_COMPILED_LIB -DVECEXT_TEST_DATA='"data"' \
		-Isrc -Iinclude -Icluster -Ibench -Itest/unit -isystem "$work/messages" \
		-isystem "$(pg_config --includedir)" -isystem "$(pg_config --includedir-server)"
}

[ $# != 0 ] || set -- shell python go cpp
for language in "$@"; do
	case $language in
	shell) lint_shell ;;
	python) lint_python ;;
	go) lint_go ;;
	cpp) lint_cpp ;;
	*) echo "Bail out! no linter for $language" && exit 2 ;;
	esac
done
echo "1..$cases"
exit $status
