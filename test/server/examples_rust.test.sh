#!/usr/bin/env bash
# examples_rust.test.sh: the Rust example of docs/examples prints the same prompt as rag.py, and its trace.
# Part of `make check-long` only: it compiles OpenTelemetry's crates.
. "$(dirname "$0")/../harness/tap.sh"
. "$repo/test/e2e/examples/run.sh"

rust_client rust || skip_all "qdrant-client, the crate: $missing"
python_client examples "$repo/docs/examples/requirements.txt" || skip_all "the examples' packages: $missing"
ok "the example compiles" cargo build --quiet --locked --manifest-path "$repo/docs/examples/rust/Cargo.toml"
run_examples rag rust
done_testing
