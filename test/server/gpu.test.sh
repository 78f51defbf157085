#!/usr/bin/env bash
# gpu.test.sh: vecext-gpu finds the candidates that the CPU finds, and a build survives its failures. The device is
# lavapipe, Mesa's Vulkan in software. VECEXT_TEST_GPU names another one for the tests of test/gpu.
. "$(dirname "$0")/../harness/tap.sh"
has_tools glslangValidator || skip_all "$missing"
drivers=(/usr/share/vulkan/icd.d/lvp_icd*.json)
for file in "${drivers[0]}" /usr/share/vulkan/explicit_layer.d/VkLayer_khronos_validation.json; do
	[ -e "$file" ] || lacks "$file is not installed" || skip_all "$missing"
done

builds vecext-gpu make -s -C "$repo" gpu
# Without their validation, lavapipe would forgive a missing barrier or an exceeded limit.
adopt unit env UNIT_SOURCE=test/gpu UNIT_TARGET=gpu_unit MESA_SHADER_CACHE_DIR="$tap_work" \
	VK_INSTANCE_LAYERS=VK_LAYER_KHRONOS_validation VK_LAYER_ENABLES=VK_VALIDATION_FEATURE_ENABLE_SYNCHRONIZATION_VALIDATION_EXT \
	"$harness/unit_tests.sh" build/gpu-unit

own_stage
helper=$STAGE_BIN/vecext-gpu
VK_ICD_FILENAMES=$(IFS=: && echo "${drivers[*]}")
export VK_ICD_FILENAMES MESA_SHADER_CACHE_DIR=pg_stat_tmp
server_start gpu shared_preload_libraries=vecext max_parallel_maintenance_workers=1 hnsw.use_copy=off
sql "CREATE EXTENSION vecext; CREATE ROLE plain; SELECT setseed(0.5);
	CREATE TABLE large AS SELECT id, ARRAY(SELECT random() - 0.5 FROM generate_series(1, 64) WHERE id > 0)::vector(64) v
		FROM generate_series(1, 4200) id;
	CREATE TABLE small AS TABLE large LIMIT 1000; CREATE TABLE other AS TABLE small;
	CREATE TABLE tiny AS TABLE large LIMIT 100" >/dev/null

build() { # SETTING TABLE [METRIC]; prints the messages
	sql -c "SET client_min_messages = warning; DROP INDEX IF EXISTS $2_v; RESET ALL; SET vecext.gpu = '$1'" \
		"CREATE INDEX $2_v ON $2 USING hnsw (v vector_${3:-l2}_ops) WITH (m = 8, ef_construction = 16)" 2>&1
}

# A narrow search, which the graph's quality decides.
recall() { # TABLE [OPERATOR]
	local distance="v ${2:-<->} query.v"
	sql "SET hnsw.ef_search = 20; SET vecext.enable_filtered_scan = off; SET enable_seqscan = off; SET jit = off;
		SELECT round(count(*) / 1000.0, 3) FROM tiny query, LATERAL (
		(SELECT id FROM $1 ORDER BY $distance LIMIT 10) INTERSECT (SELECT id FROM $1 ORDER BY ($distance) + 0 LIMIT 10)) found"
}

is_as_good() { # NAME RECALL TABLE [OPERATOR]
	is "$(sql "SELECT count(*), $(recall "${@:3}") >= $2 - 0.005 FROM hnsw_check('$3_v')")" "0|t" \
		"$1: the index is sound, and has the recall of the CPU's"
}

falls_back() { # SETTING REASON
	like "$(build "$1" small)" "^NOTICE:  hnsw build went on without the GPU.DETAIL:  vecext-gpu failed: $2\.\$" "$1: $2"
	is_as_good "$1" "$small_recall" small
}

# ---- the setting and the installation ----

is "$(sqlstate "SET ROLE plain; SET vecext.gpu = auto")" 42501 "only superusers choose a device"
for value in on 0 '' ' , '; do
	is "$(sqlstate "SET vecext.gpu = '$value'")" 22023 "'$value' names no device"
done
ok "make uninstall-gpu" make -s -C "$repo" uninstall-gpu PG_CONFIG="$STAGE_BIN/pg_config"
is "$(build OFF small)$(build auto tiny)" "" "no helper is needed when it is off, or for few rows"
small_recall=$(recall small)
build off large
large_recall=$(recall large)
at_least "$small_recall" 0.8 "the CPU's recall"
like "$large_recall" '^0\.[7-9]' "in the larger table, it shows that the graph is searched ($large_recall)"
falls_back auto 'could not start ".*/vecext-gpu": No such file or directory'
ok "make install-gpu" make -s -C "$repo" install-gpu PG_CONFIG="$STAGE_BIN/pg_config"
like "$("$helper" --list)" '^llvmpipe .* \[software\]' "it lists devices"
like "$(VK_ICD_FILENAMES=$tap_work/absent.json "$helper" --list 2>&1)" 'no driver is installed' "or says why it cannot"
falls_back auto 'no device matches "auto" among llvmpipe .*'
falls_back 'llvmpipe discrete,' 'no device matches .*'

# ---- builds on the device ----

for trial in 'large l2 <->' 'small ip <#>' 'small cosine <=>'; do
	read -r table metric operator <<<"$trial"
	build off "$table" "$metric"
	wanted=$(recall "$table" "$operator")
	like "$(build 'radeon, LLVMpipe software' "$table" "$metric")" \
		'^NOTICE:  hnsw build used the GPU "llvmpipe .*" for [0-9]{3,} rows$' "$metric: the device does the work"
	is_as_good "$metric" "$wanted" "$table" "$operator"
done

# ---- vecextd ----

if in_long_run "Qdrant's keys in a running vecextd"; then
	build_sidecar
	port=$(free_port)
	trap '"$harness/sidecar.sh" stop "$tap_work/sidecar"; tap_cleanup' EXIT
	"$harness/sidecar.sh" start "$tap_work/sidecar" "$port" QDRANT__GPU__INDEXING=true QDRANT__GPU__ALLOW_EMULATED=true \
		QDRANT__GPU__DEVICE_FILTER="maker's, llvmpipe" || bail_out "vecextd does not start"
	request=(curl -fsS -H 'Content-Type: application/json' -d @- -X)
	collection=http://127.0.0.1:$port/collections/c
	ok "a collection is created without a graph" "${request[@]}" PUT "$collection" \
		<<<'{"vectors": {"size": 64, "distance": "Euclid"}, "hnsw_config": {"m": 0}}'
	ok "it is filled" "${request[@]}" PUT "$collection/points?wait=true" \
		< <(sql "SELECT json_build_object('points', json_agg(json_build_object('id', id, 'vector', v::real[]))) FROM small")
	ok "it gets a graph" "${request[@]}" PATCH "$collection" <<<'{"hnsw_config": {"m": 16}}'
	ok "the device builds that, and the log says so" \
		wait_until 60 grep -q 'hnsw build used the GPU' "$("$harness/sidecar.sh" log "$tap_work/sidecar")"
fi

# ---- failures in the middle of a build ----

mv "$helper" "$helper.real"
install "$repo/test/gpu/faulty_helper.py" "$helper"
falls_back version "it belongs to another version of vecext"
falls_back kill "it was ended by signal 9"
like "$(build 'kill in the second round' large)" 'ended by signal 9' "it is killed after a part of the work"
is_as_good "built by both" "$large_recall" large
falls_back overlong "it sent a malformed reply"
falls_back range "it listed a row that is out of range"
falls_back twice "it listed a row twice"
falls_back nan "it gave a distance that is not a number"
falls_back distance "its list differs from the CPU's"
if in_long_run "a minute of silence"; then falls_back stop "it was silent for 60 s"; fi

find_stopped() {
	backend=$(sql "SELECT pid FROM pg_stat_progress_create_index")
	[ -n "$backend" ] && stopped=$(pgrep -P "$backend" -r T)
}

for action in cancel terminate; do
	build stop other >"$tap_work/stopped.log" &
	wait_until 60 find_stopped || bail_out "the helper does not stop"
	[ $action != cancel ] || falls_back second "another build is using llvmpipe .*"
	sql "SELECT pg_${action}_backend($backend)" >/dev/null
	ok "$action: a build that waits for its helper leaves no process" wait_until 30 test ! -e "/proc/$stopped"
	wait $!
	like "$(<"$tap_work/stopped.log")" '^(ERROR:  canceling|FATAL:  terminating)' "$action: and it ends as usual"
done
mv "$helper.real" "$helper"
like "$(build llvmpipe small)" 'used the GPU' "the device is free again"
done_testing
