#!/usr/bin/env bash
# wheel_example.test.sh: pip builds the last commit from a Git URL, and the first example then searches by meaning.
# Part of `make check-long` only: it compiles, and downloads all-MiniLM-L6-v2 from Hugging Face.
STAGE_BIN=unused
. "$(dirname "$0")/../harness/tap.sh"
. "$harness/installers.sh"

has_tools git patchelf || skip_all "$missing"
python_client wheel || skip_all "the example's packages: $missing"
rm -rf "$tap_work/packages"
builds "the wheel of a Git URL" "${pip[@]}" install --no-index --no-cache-dir --target "$tap_work/packages" "git+file://$repo"

export HF_HOME=${HF_HOME:-$test_cache/models} ORT_DISABLE_TELEMETRY=1 HF_HUB_DISABLE_TELEMETRY=1 no_proxy=127.0.0.1${no_proxy:+,$no_proxy}
export FASTEMBED_CACHE_PATH=$HF_HOME/fastembed PYTHONPATH=$tap_work/packages
shown() { awk -v fence="\`\`\`$1" '$0 == fence { on = 1; next } on && /^```$/ { exit } on' "$repo/docs/${2:-examples/first-search.md}"; }
printed=$("$client_dir/bin/python" "$repo/docs/examples/first_search.py" 2>"$tap_work/example.log")
is "$printed" "$(shown text)" "which prints what the page says" || diag "$(tail -n 20 "$tap_work/example.log")"
like "$printed" "waterproof jacket.*waterproof jacket.*120" "the client and the join both find the jacket"
rm -rf "$tap_work/data"
like "$(cd "$tap_work" && "$client_dir/bin/python" -c "$(shown python wheel.md)")" 'collections=.*\(5\.0,\)' "the example of wheel.md runs"
done_testing
