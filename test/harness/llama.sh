# shellcheck shell=bash
# llama.sh: a real embedding service, which is conda-forge's llama.cpp with all-MiniLM-L6-v2. Source it after cache.sh
# and installers.sh.

# llama_with_minilm: exports LLAMA_SERVER and LLAMA_MODEL for test/e2e/embedded/llama.py, or sets `missing`.
llama_with_minilm() {
	local converter=${repo:?}/test/e2e/embedded/minilm_gguf.py
	has_tools micromamba || return 1
	CONDA_PKGS_DIRS=${test_cache:?}/conda cached llama cpu \
		micromamba create -y -p ./usr --override-channels -c conda-forge 'llama.cpp=*=cpu*' || return 1
	export LLAMA_SERVER=${cached_dir:?}/usr/bin/llama-server
	python_client gguf "$repo/test/e2e/embedded/requirements.txt" || return 1
	HF_HOME=${HF_HOME:-$test_cache/models} HF_HUB_DISABLE_TELEMETRY=1 \
		cached minilm-gguf "$(<"$converter")" "${client_dir:?}/bin/python" "$converter" minilm.gguf || return 1
	export LLAMA_MODEL=$cached_dir/minilm.gguf
}
