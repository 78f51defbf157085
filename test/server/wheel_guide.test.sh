#!/usr/bin/env bash
# wheel_guide.test.sh: in a new environment outside the checkout, the README's two commands and docs/files.md run as
# they are printed. Part of `make check-long` only: it installs the wheel's extras, and downloads all-MiniLM-L6-v2.
. "$(dirname "$0")/../harness/tap.sh"
. "$harness/installers.sh"

has_tools patchelf || skip_all "$missing: .ci/deps.sh packages-bundle.txt"
python_client frames "$e2e/wheel/requirements-frames.txt" || skip_all "pandas and Polars: $missing"
build_sidecar
outside=$(mktemp -d /var/tmp/vecext-guide.XXXXXX) || bail_out "no folder"
chmod 755 "$outside"
cd "$outside" || exit 1
"$repo/cluster/packaging/wheel/backend.py" build/dist >/dev/null || bail_out "no wheel"
python3 -m venv env || bail_out "no environment"
export HF_HOME=$outside/models

# block PAGE LANGUAGE N: the page's Nth example in that language.
block() { awk -v fence="\`\`\`$2" -v n="$3" '$0 == fence && !--n { on = 1; next } on && /^```$/ { exit } on' "$repo/$1"; }
pasted() { PATH=$outside/env/bin:$PATH PYTHONPATH='' bash -ec "$1" 2>>notes; }

ok "the guide installs the wheel with the model" pasted "$(block docs/files.md sh 1)"
is "$(pasted "$(block docs/files.md sh 2)")" "$(block docs/files.md text 1)" "its commands print what it shows"
like "$(<notes)" "downloading the model .*90 MB" "they announce the download"
: >notes
like "$(pasted "$(block docs/files.md sh 3)")" "closed on Sundays" "a vector follows its text"
is "$(<notes)" "" "without another note"

refusal=$(env/bin/python -c "$(block docs/files.md python 2)" 2>&1)
like "$refusal" "pip install 'vecext.files.'" "a missing extra is named"
ok "and that command installs it" pasted "$(tail -n 1 <<<"$refusal")"
is "$(env/bin/python -c "$(block docs/files.md python 1)")" "$(block docs/files.md text 2)" "a function is a model"
is "$(env/bin/python -c "$(block docs/files.md python 2)")" "$(block docs/files.md text 3)" "a matrix is a table"

rm -rf data
commands=$(grep -E '^vecext (load|search) ' "$repo/README.md")
is "$(wc -l <<<"$commands")" 2 "the README has two commands"
like "$(HF_HUB_OFFLINE=1 pasted "$commands" | head -n 4)" "We refund" "which find the answer, also without a network"

adopt frames env WHEEL_HOME="$outside/env" PEERS_PYTHON="$client_dir/bin/python" "$e2e/run.sh" wheel/frames.py
cd "$repo" && rm -rf "$outside"
done_testing
