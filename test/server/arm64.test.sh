#!/usr/bin/env bash
# arm64.test.sh: vecext for 64-bit ARM, built by a cross compiler and run by qemu-user. Part of
# `make check-long` only. Emulation says nothing about speed or the order of memory accesses.
#
# PARTS selects among: unit tidy extension sidecar. The core is optimized as in a release. The
# extension and the sidecar are not, unless OPTIMIZE=-O2 is set.
. "$(dirname "$0")/../harness/tap.sh"
. "$harness/place.sh"

[ "$(uname -m)" = x86_64 ] || lacks "it compares ARM with x86-64, and this machine is $(uname -m)" || skip_all "$missing"
has_tools aarch64-linux-gnu-g++ qemu-aarch64 || skip_all "$missing: .ci/deps.sh packages-arm64.txt"

cd "$repo" || exit 1
builds=$repo/build/arm64 optimize=${OPTIMIZE:--O0}
toolchain=(--toolchain "$repo/cmake/arm64.cmake")
ARM64_ROOT=$(place "$builds")/root
export ARM64_ROOT QEMU_CPU=neoverse-n1 # as in Graviton 2
# qemu spends memory on each page that a program reserves. With this bound, a huge reservation fails instead.
export QEMU_RESERVED_VA=64G
cached arm64 "$(.ci/packages.sh packages-build.txt && cat "$harness/arm64_root.sh")" "$harness/arm64_root.sh" root || skip_all "$missing"
# The extension is installed into this copy.
rsync -a --delete "$cached_dir/root/" "$ARM64_ROOT/" || bail_out "the packages for arm64 cannot be copied"

on_arm() { qemu-aarch64 -L "$ARM64_ROOT" "$@"; }

# kernel_tests CPU FILTER
kernel_tests() { on_arm -cpu "$1" "$builds/unit/vecext_unit" --gtest_filter="$2" 2>&1; }

part_unit() {
	local selection='*SelectingASetPutsItInUse/neon_dot'
	adopt unit "$harness/unit_tests.sh" "$builds/unit" "${toolchain[@]}"
	like "$(kernel_tests neoverse-n1 "$selection")" 'PASSED  \] 1 test' "a CPU with dot products gets neon_dot"
	like "$(kernel_tests cortex-a72 "$selection")" 'SKIPPED \] 1 test' "a CPU without them does not"
	ok "that CPU runs the other kernels" kernel_tests cortex-a72 'KernelSelection.*:SameBits.*:*WalkKernelSet*'
}

part_tidy() {
	local source features
	for source in src/core/*/*neon*.cpp; do
		features=
		[[ $source != *_dot.cpp ]] || features=+dotprod
		ok "clang-tidy: $source" clang-tidy-22 --quiet --checks='-clang-analyzer-*' --header-filter=neon "$source" -- \
			--target=aarch64-linux-gnu -march=armv8-a$features -std=c++20 -w -Isrc -Iinclude
	done
}

# PGXS puts its objects beside the sources, so this builds a copy of them.
install_arm_extension() {
	local core=$builds/unit/core/libvecext_core.a
	cmake/build.sh test/unit "$builds/unit" vecext_core "${toolchain[@]}" &&
		rsync -a --delete --exclude='*.[od]' src include cmake sql extension.mk vecext.control "$builds/extension/" &&
		MAKEFLAGS='' make -s -j "${JOBS:-$(nproc)}" -C "$builds/extension" -f extension.mk -o "$core" install \
			PG_CONFIG="$ARM64_ROOT/pg_config" CORE_LIB="$core" OPTIMIZE="$optimize" \
			CC="aarch64-linux-gnu-gcc --sysroot=$ARM64_ROOT" \
			CXX="${CMAKE_CXX_COMPILER_LAUNCHER:-} aarch64-linux-gnu-g++ --sysroot=$ARM64_ROOT"
}

# Prints a folder for STAGE_BIN, whose pg_ctl starts the server for ARM.
arm_programs() {
	local folder=$ARM64_ROOT/emulated
	mkdir -p "$folder"
	printf '#!/bin/sh\nexec qemu-aarch64 -L "%s" "%s/postgres" "$@"\n' \
		"$ARM64_ROOT" "$("$ARM64_ROOT/pg_config" --bindir)" >"$folder/server"
	printf '#!/bin/sh\nexec "%s/pg_ctl" -p "%s/server" "$@"\n' "$STAGE_BIN" "$folder" >"$folder/pg_ctl"
	chmod 755 "$folder"/*
	echo "$folder"
}

# add_rows FIRST LAST
add_rows() {
	sql "INSERT INTO items SELECT id, v, v::halfvec, v::sparsevec
		FROM generate_series($1, $2) id,
			LATERAL (SELECT array_agg(greatest(hashint4(id * 100 + d) % 1000, 0) / 7.0)::vector AS v
			         FROM generate_series(1, 70) d) made"
}

# The ten nearest rows to one row, with their distances, through each index.
nearest_rows() {
	local order
	for order in 'dense <-> %dense' 'dense <=> %dense' 'half <#> %half' 'sparse <#> %sparse'; do
		order="${order%\%*} (SELECT ${order#*%} FROM items WHERE id = $1)"
		sql -c "SET enable_seqscan = off" -c "SET vecext.distance_simd = portable" -c "SET hnsw.ef_search = 200" \
			"SELECT id, $order FROM items ORDER BY 2 LIMIT 10"
	done
}

index_faults() {
	sql "SELECT * FROM hnsw_check('by_l2') UNION ALL SELECT * FROM hnsw_check('by_cosine')
		UNION ALL SELECT * FROM hnsw_check('by_half')" 2>&1
	sql "SELECT * FROM inverted_check('by_sparse')" 2>&1
}

# Each architecture reads what the other has built and changed.
part_extension() {
	local arm answers
	ok "the extension builds" install_arm_extension
	arm=$(arm_programs)

	server_start moved
	sql "CREATE EXTENSION vecext;
		CREATE TABLE items (id int PRIMARY KEY, dense vector(70), half halfvec(70), sparse sparsevec(70))"
	add_rows 1 600
	ok "x86-64 builds the indexes" sql "CREATE INDEX by_l2 ON items USING hnsw (dense vector_l2_ops);
		CREATE INDEX by_cosine ON items USING hnsw (dense vector_cosine_ops) WITH (layout = compact);
		CREATE INDEX by_half ON items USING hnsw (half halfvec_ip_ops);
		CREATE INDEX by_sparse ON items USING inverted (sparse sparsevec_ip_ops)"
	answers=$(nearest_rows 5)
	is "$(wc -l <<<"$answers")" 40 "each index answers on x86-64"
	server_stop moved

	STAGE_BIN=$arm server_start moved jit=off # LLVM is not unpacked
	is "$(sql "SELECT vector_dims('[1]'::vector), current_setting('vecext.simd')")" "1|neon_dot" "the server on ARM chooses neon_dot"
	is "$(sqlstate "LOAD 'vecext'; SET vecext.simd = avx2")" 22023 "it refuses a set of x86-64"
	is "$(index_faults)" "" "it finds no fault in the indexes of x86-64"
	is "$(nearest_rows 5)" "$answers" "it finds the same rows at the same distances"
	is "$(PGOPTIONS='-c vecext.simd=neon' nearest_rows 5)" "$answers" "so does neon"
	is "$(PGOPTIONS='-c hnsw.debug_build_copy=on' nearest_rows 5)" "$answers" "so do packed copies"
	add_rows 601 700
	sql -c "DELETE FROM items WHERE id % 10 = 0" -c "VACUUM items" "REINDEX INDEX by_l2"
	answers=$(nearest_rows 655)
	server_stop moved

	server_start moved
	is "$(index_faults)" "" "x86-64 finds no fault in what ARM wrote"
	is "$(nearest_rows 655)" "$answers" "it finds the same rows at the same distances"
}

part_sidecar() {
	ok "the sidecar builds" cmake/build.sh cluster "$builds/cluster" all "${toolchain[@]}" -DVECEXT_OPTIMIZE="$optimize"
	like "$(on_arm "$builds/cluster/vecextd" --version 2>&1)" '[0-9]+\.[0-9]+\.[0-9]+' "it runs and names its version"
}

for part in ${PARTS:-unit tidy extension sidecar}; do
	case $part in
	unit) part_unit ;;
	tidy) part_tidy ;;
	extension) part_extension ;;
	sidecar) part_sidecar ;;
	*) bail_out "no part $part" ;;
	esac
done
done_testing
