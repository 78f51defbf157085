# shellcheck shell=bash
# images.sh: builds images in a private engine, and runs the scripts of test/server/container_image against them.
# Source it after tap.sh. Nothing is pulled: debootstrap makes the base images.
#
#     images_start RELEASE [OTHER...]   an engine for builds, with debian:RELEASE-slim and the others
#     release PRODUCT                   builds the images below trial/, as the release workflow does
#     try_images SCRIPT [PYTHON]        the script's cases become the suite's
. "${harness:?}/debian.sh"
. "$harness/engine.sh"

scripts=${repo:?}/test/server/container_image
build_flags=(--network host --build-arg http_proxy --build-arg https_proxy --build-arg no_proxy)

# It leaves out what Docker's slim images leave out, also in later installations.
write_slim_debian() { # RELEASE
	debian_start "$1"
	printf 'path-exclude /usr/share/%s/*\n' doc info locale man >"${root:?}/etc/dpkg/dpkg.cfg.d/docker"
	echo 'path-include /usr/share/doc/*/copyright' >>"$root/etc/dpkg/dpkg.cfg.d/docker"
	find "$root"/usr/share/{doc,info,locale,man} ! -type d ! -name copyright ! -xtype d -delete
	tar -C "$root" --numeric-owner --one-file-system --exclude='./dev/*' --exclude='./var/lib/apt/lists/*' \
		--exclude='./var/cache/apt/*.bin' --exclude='*.deb' -cf "${tap_work:?}/$1.tar" . || bail_out "no archive of Debian"
}

# Every container gets the variables of no_cloud.sh.
import_image() { # ARCHIVE NAME
	local name changes=()
	for name in "${!AWS_@}"; do changes+=(--change "ENV $name=${!name}"); done
	docker import "${changes[@]}" --change 'ENV PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin' \
		- "$2" <"$1" >/dev/null || bail_out "the engine does not import $2"
	rm "$1"
}

images_start() {
	local each
	export DEBIAN=$1
	for each; do write_slim_debian "$each"; done
	debian_sources context
	# This machine's packages fit only its own release. For another one, the Dockerfile compiles.
	if [ "$DEBIAN" = bookworm ] && grep -qx VERSION_CODENAME=bookworm /etc/os-release; then
		debian_packages
		mkdir "$root/context/build" && mv "$root/packages" "$root/context/build/deb"
		build_flags+=(--build-arg PACKAGES=finished)
	fi
	trap 'engine_remove; debian_end' EXIT
	engine_create
	engine_start build
	for each; do import_image "$tap_work/$each.tar" "debian:$each-slim"; done
	tar -cf "$tap_work/empty.tar" -T /dev/null
	import_image "$tap_work/empty.tar" empty:1
}

release() {
	builds "the release of $1" env -C "$root/context" VERSION=1 IMAGES=trial TMPDIR="${engine:?}" \
		cluster/packaging/release/build.sh "$1" "$DEBIAN" "$(dpkg --print-architecture)" "${build_flags[@]}" --build-arg EMPTY=empty:1
}

try_images() {
	mkdir -p "${engine:?}/mounts"
	IMAGE_WORK=$engine/mounts PYTHONPATH=$repo/test/e2e/python:$repo/test/e2e/cluster:$repo/test/e2e/schema \
		PYTHONDONTWRITEBYTECODE=1 no_proxy='*' \
		adopt "$1" beside_engine "${2:-/usr/bin/python3}" "$scripts/$1.py"
}
