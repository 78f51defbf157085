# shellcheck shell=bash
# installers.sh: installs pinned packages of each language into the cache. Source it after tap.sh.
#
# LANGUAGE_client NAME installs what the folder test/e2e/NAME pins, and sets client_dir. Without the
# language or a network, it sets `missing` and returns 1 (see cache.sh). For Python, client_dir is a
# shared environment. For the others, it belongs to the suite.
e2e=${repo:?}/test/e2e

# has_version TOOL FOUND LEAST
has_version() {
	printf '%s\n' "$3" "$2" | sort -VC || lacks "$1 $3 is not installed, only $2"
}

own_client_dir() {
	client_dir=${tap_work:?}/$1
	rm -rf "$client_dir" && mkdir -p "$client_dir"
}

# python_client NAME [REQUIREMENTS]: also links build/clients/NAME to the environment.
# All environments share one pip, because a new one takes six seconds.
python_client() {
	local requirements=${2:-$e2e/$1/requirements.txt}
	interpreter=$(python3 -c 'import ensurepip, sys; print(sys.base_prefix, sys.version)' 2>/dev/null) ||
		lacks "python3-venv is not installed" || return 1
	cached pip "$interpreter" python3 -m venv . || return 1
	pip=(timeout 1500 "${cached_dir:?}/bin/pip" -q --disable-pip-version-check)
	cached "$1" "$interpreter $(<"$requirements")" make_environment "$requirements" || return 1
	client_dir=$cached_dir
	mkdir -p "$repo/build/clients"
	[ -L "$repo/build/clients/$1" ] || rm -rf "$repo/build/clients/$1"
	ln -sfn "$client_dir" "$repo/build/clients/$1"
}

make_environment() { python3 -m venv --without-pip . && "${pip[@]}" --python "$PWD/bin/python" install -r "$1"; }

# older_python_clients NAME PACKAGE: after python_client. Each version in test/e2e/NAME/versions.txt
# gets a folder in client_dir.
older_python_clients() {
	local versions=$e2e/$1/versions.txt
	cached "older-$2" "$interpreter $(<"$versions")" \
		xargs -a "$versions" -I VERSION "${pip[@]}" install --no-deps --target VERSION "$2==VERSION" || return 1
	client_dir=$cached_dir
}

npm_client() {
	has_tools node npm && cached "$1" "$(<"$e2e/$1/package.json")" install_modules "$e2e/$1/package.json" || return 1
	own_client_dir "$1"
	ln -s "$cached_dir/node_modules" "$client_dir"
	cp "$e2e/js/tap.js" "$client_dir"
	cp "$e2e/$1/package.json" "$e2e/$1"/*.js "$client_dir"
}

install_modules() { cp "$1" . && timeout 900 npm install --no-audit --no-fund --loglevel error; }

go_client() {
	export GOTOOLCHAIN=local GOFLAGS="-modcacherw -buildvcs=false" GOMODCACHE=${test_cache:?}/go/modules GOCACHE=$test_cache/go/compiled
	has_tools go && has_version Go "$(go env GOVERSION | cut -c 3-)" "$(sed -n 's/^go //p' "$e2e/$1/go.mod")" &&
		download "the Go modules of $1" env -C "$e2e/$1" timeout 900 go mod download && own_client_dir "$1"
}

java_client() {
	has_tools javac mvn && cached "$1" "$(<"$e2e/$1/pom.xml")" install_jars "$e2e/$1/pom.xml" || return 1
	own_client_dir "$1"
	ln -s "$cached_dir/jars" "$client_dir"
}

install_jars() {
	timeout 900 mvn -q -B -f "$1" -Dmaven.repo.local="$PWD/repository" dependency:copy-dependencies -DoutputDirectory="$PWD/jars"
}

# Compiled crates are shared, so suites take turns. Programs are always compiled again, because
# cargo goes by time stamps and would take another clone's program for this one's.
rust_client() {
	local manifest=$e2e/$1/Cargo.toml
	export CARGO_TARGET_DIR=$test_cache/rust CARGO_TERM_COLOR=never
	has_tools cargo &&
		has_version Rust "$(cargo --version | cut -d ' ' -f 2)" "$(sed -n 's/^rust-version = "\(.*\)"/\1/p' "$manifest")" &&
		download "the crates of $1" timeout 900 cargo fetch --locked --manifest-path "$manifest" || return 1
	mkdir -p "$CARGO_TARGET_DIR"
	exec 6>"$CARGO_TARGET_DIR.lock" && flock 6
	rm -f "$CARGO_TARGET_DIR"/debug/.fingerprint/*/bin-*
	own_client_dir "$1"
}
