# shellcheck shell=bash
# images.sh: prepares a bare Debian and a build context for the scripts of test/server/container_image.
# Source it after tap.sh.
. "${harness:?}/debian.sh"

# try_image RELEASE SCRIPT: runs a script, whose cases become the suite's.
try_image() {
	debian_start "$1"
	debian_ccache
	pass_on JOBS WERROR LANG # the last two are part of ccache's key
	rm -rf "${root:?}"/var/lib/apt/lists/*
	# An overlay's layers cannot lie inside each other.
	export IMAGE_ROOT=$root IMAGE_WORK=$root-images
	trap 'rm -rf "$IMAGE_WORK"; debian_end' EXIT
	rm -rf "$IMAGE_WORK"
	debian_sources "../${IMAGE_WORK##*/}/context"
	unshare --mount "${repo:?}/test/server/container_image/enter.sh" "$IMAGE_WORK/trial" "$root" rw -- true ||
		lacks "an overlay cannot be mounted here" || skip_all "${missing:?}"
	IMAGE_VARIABLES=$(printf '%s\n' "${variables[@]}") PYTHONPATH=$repo/test/e2e/python:$repo/test/e2e/cluster \
		adopt "$2" python3 "$repo/test/server/container_image/$2.py"
}
