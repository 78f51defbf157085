# shellcheck shell=bash
# wheel.sh: the scenario of the Python wheel.

## loader            `vecext load` beside COPY, its memory, and the CPU to a first answer; 100,000 x 384
##                     ONLY=pattern chooses among parquet, memory and first_answer; WHEEL=file builds none
scenario_loader() {
	local wheel=${WHEEL:-}
	if [ -z "$wheel" ]; then
		build_vecextd
		wheel=$(cluster/packaging/wheel/backend.py "$WORK/bench-dist") || fail "cannot build the wheel"
	fi
	install_requirements bench/wheel
	ONLY=$ONLY python bench/wheel/measure.py "$wheel"
}
