#!/usr/bin/env bash
# gpu_build.sh: builds the programs of the suite gpu.
. "$(dirname "$0")/../tap.sh"

has_tools glslangValidator || skip_all "$missing"
builds vecext-gpu make -s -C "$repo" gpu
builds gpu_unit "$repo/cmake/build.sh" "$repo/test/gpu" "$repo/build/gpu-unit"
done_testing
