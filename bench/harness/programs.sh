# shellcheck shell=bash
# programs.sh: builds and installs what a scenario runs.

build() { # WHAT COMMAND...
	"${@:2}" >"$RESULTS/build.log" 2>&1 || { tail -20 "$RESULTS/build.log" >&2; fail "cannot build $1"; }
}

build_programs() { build "the benchmarks" cmake/build.sh bench "$PROGRAMS" "$1"; } # TARGET

stage_extension() {
	if [ -z "${STAGE_BIN:-}" ]; then
		build "the extension" make all
		STAGE_BIN=$(test/harness/stage.sh build/bench-stage)
	fi
	STAGE_BIN=$(realpath "$STAGE_BIN")
}

build_vecextd() {
	stage_extension
	[ -n "${VECEXTD:-}" ] || build vecextd make cluster
	VECEXTD=$(realpath "${VECEXTD:-build/cluster/vecextd}")
}

# For the rest of the scenario, `python` has the packages of FOLDER/requirements.txt.
install_requirements() { # FOLDER
	local venv=build/bench-${1##*/}
	PYTHON=${BENCH_PYTHON:-$venv/bin/python}
	[ -z "${BENCH_PYTHON:-}" ] || return 0
	[ -x "$venv/bin/pip" ] || python3 -m venv "$venv"
	"$venv/bin/pip" install -q --disable-pip-version-check -r "$1/requirements.txt" >&2 ||
		fail "the packages in $1/requirements.txt cannot be installed"
}

# Idle BLAS threads would spin beside a measurement.
python() { OPENBLAS_THREAD_TIMEOUT=4 PYTHONPATH=.:bench/report:${PYTHONPATH:-} "$PYTHON" -B "$@"; }
