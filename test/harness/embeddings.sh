# shellcheck shell=bash
# embeddings.sh: 12,000 real embeddings for the long suites. Source it after installers.sh.

# Embeds Debian's package descriptions with all-MiniLM-L6-v2, which comes from Hugging Face.
embed_texts() {
	PYTHONPATH=${repo:?} HF_HOME=${HF_HOME:-${test_cache:?}/models} HF_HUB_DISABLE_TELEMETRY=1 ORT_DISABLE_TELEMETRY=1 \
		"${client_dir:?}/bin/python" "$repo/bench/dense/texts.py" --rows 12000 --query-rows 1 --seed 1 --base base.fbin --queries queries.fbin
}

# Sets LIVES_EMBEDDINGS to an fbin file, unless it is set. It skips the suite without a network, and changes client_dir.
require_embeddings() {
	[ -z "${LIVES_EMBEDDINGS:-}" ] || return 0
	python_client inference || skip_all "onnxruntime: ${missing:?}"
	cached embeddings "$(declare -f embed_texts)" embed_texts || skip_all "embeddings: $missing"
	export LIVES_EMBEDDINGS=${cached_dir:?}/base.fbin
}
