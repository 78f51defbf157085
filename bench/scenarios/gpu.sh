# shellcheck shell=bash
# gpu.sh: the same index, built with and without a GPU.

## gpu-SET           builds with and without a GPU, and searches of both; needs `make deps-gpu`
##                     DEVICE=auto is the value of vecext.gpu
scenario_gpu() {
	local setting=${DEVICE:-auto} messages device
	stage_extension
	# A PostgreSQL that the user names stays as it is.
	if [[ $STAGE_BIN = *bench-stage* ]]; then
		build vecext-gpu make install-gpu PG_CONFIG="$STAGE_BIN/pg_config"
	fi
	load_table vecext
	PGOPTIONS="-c vecext.gpu=${setting// /\\ }" measure_variant vecext GPU "$(index_options vecext)"
	messages=$(grep -E 'hnsw build .* the GPU|vecext-gpu failed' "$(test/harness/server.sh where "${server:?}")/log" | tail -n 1) || true
	device=$(sed -n 's/.*used the GPU "\(.*\)".*/\1/p' <<<"$messages")
	[ -n "$device" ] || fail "the build used no GPU. ${messages#*DETAIL:  }"
	measure_variant vecext CPU "$(index_options vecext)"
	ratio "build time on $device : CPU" "GPU: build time" "CPU: build time"
}
