#!/usr/bin/env bash
# inference_model.test.sh: Qdrant's client searches by meaning, through a local server with a real model.
# Part of `make check-long` only: it downloads all-MiniLM-L6-v2 from Hugging Face.
. "$(dirname "$0")/../harness/tap.sh"
. "$harness/installers.sh"

python_client inference || skip_all "qdrant-client and onnxruntime: $missing"
export HF_HOME=${HF_HOME:-$test_cache/models} PEERS_PYTHON=$client_dir/bin/python no_proxy=127.0.0.1${no_proxy:+,$no_proxy}
export ORT_DISABLE_TELEMETRY=1 HF_HUB_DISABLE_TELEMETRY=1
adopt with_model "$repo/test/e2e/run.sh" inference/with_model.py
done_testing
