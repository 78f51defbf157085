#!/usr/bin/env bash
# clang.test.sh: Clang builds the extension without warnings, and that build passes its tests.
. "$(dirname "$0")/../harness/tap.sh"

compiler=$(command -v clang++-16 || echo clang++) copy=$tap_work/tree
has_tools "$compiler" || skip_all "$missing"
rsync -a --delete --exclude=/.git --exclude-from="$repo/.gitignore" "$repo/" "$copy/"
unset STAGE_BIN VECEXT_TEST_LONG
export CXX=$compiler WERROR=yes
builds "the extension" make -s -C "$copy"
like "$(readelf -p .comment "$copy/vecext.so")" 'clang version' "the library is Clang's"
suites=(regress hnsw_build portable text_languages)
ok "its suites pass" env -u TAP_FAULTS "$copy/test/harness/run_all" "${suites[@]}"
for suite in "${suites[@]}"; do
	adopt "$suite" cat "$copy/build/check/$suite.log"
done
done_testing
