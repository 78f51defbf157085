#!/usr/bin/env bash
# examples_models.test.sh: the document search and the image search of docs/examples, with real models.
# Part of `make check-long` only: it downloads PyTorch, and two models from Hugging Face.
. "$(dirname "$0")/../harness/tap.sh"
. "$repo/test/e2e/examples/run.sh"

cat "$repo/docs/examples/requirements.txt" "$repo/docs/examples/requirements-models.txt" >"$tap_work/requirements.txt"
python_client examples_models "$tap_work/requirements.txt" || skip_all "the examples' packages: $missing"
export HF_HOME=${HF_HOME:-$test_cache/models}
run_examples document_search image_search
done_testing
