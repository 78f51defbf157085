#!/usr/bin/env bash
# examples.test.sh: the RAG example of docs/examples prints the prompt and the trace that its page shows.
. "$(dirname "$0")/../harness/tap.sh"
. "$repo/test/e2e/examples/run.sh"

python_client examples "$repo/docs/examples/requirements.txt" || skip_all "the examples' packages: $missing"
run_examples rag
done_testing
