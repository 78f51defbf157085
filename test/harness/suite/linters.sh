#!/usr/bin/env bash
# linters.sh: suite "linters", standard linters on all files but those of test/lint/exempt.txt.
#
# usage: linters.sh [shell] [python] [cpp]     all three by default
set -uo pipefail
cd "$(dirname "$0")/../../.." || exit 1
cases=0 status=0

# files SUFFIX INTERPRETER: the files of a language, known by suffix or by first line.
files() {
	find .ci bench cluster docs sql src test -type f ! -name '*.[od]' ! -name '*.pyc' -exec awk -v suffix="[.]$1\$" \
		-v head="^#!.*[ /]($2)\$" 'FILENAME ~ suffix || $0 ~ head { print FILENAME } { nextfile }' {} + |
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

# Without the static analyzer, which takes several times as long. Older headers stay out.
# The sidecar's gRPC files need the headers that `make cluster` generates.
lint_cpp() {
	check clang-tidy "$(files cpp none | grep -E '^(src|cluster)/')" -P "$(nproc)" -I '{}' \
		clang-tidy-16 --quiet --checks='-clang-analyzer-*' --header-filter='^$' '{}' -- -std=c++20 -w -D_GNU_SOURCE \
		-Isrc -Iinclude -Icluster -isystem build/cluster/grpc_messages -DSPDLOG_FMT_EXTERNAL -DSPDLOG_COMPILED_LIB \
		-isystem "$(pg_config --includedir)" -isystem "$(pg_config --includedir-server)"
}

[ $# != 0 ] || set -- shell python cpp
for language in "$@"; do
	case $language in
	shell) lint_shell ;;
	python) lint_python ;;
	cpp) lint_cpp ;;
	*) echo "Bail out! no linter for $language" && exit 2 ;;
	esac
done
echo "1..$cases"
exit $status
