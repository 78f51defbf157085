#!/usr/bin/env bash
# embedded_llama.test.sh: embedded columns with a real service.
# Part of `make check-long` only: it downloads llama.cpp from conda-forge, and all-MiniLM-L6-v2 from Hugging Face.
. "$(dirname "$0")/../harness/tap.sh"
. "$harness/installers.sh"
. "$harness/llama.sh"

llama_with_minilm || skip_all "$missing"
adopt with_llama "$repo/test/e2e/run.sh" --client python embedded/with_llama.py
done_testing
