# shellcheck shell=bash
# release_tools.sh: puts actionlint, helm and docker-compose on the PATH, if it can. Source it after tap.sh.
# Debian 12 lacks these tools. They come from the PATH or, through micromamba, from conda-forge.
release_tools=${repo:?}/build/release-tools
PATH=$release_tools/bin:$PATH

if ! hash actionlint helm docker-compose 2>/dev/null && command -v micromamba >/dev/null; then
	timeout 600 micromamba create -q -y -p "$release_tools" --override-channels -c conda-forge \
		actionlint kubernetes-helm docker-compose 2>&1 | sed 's/^/# /'
	hash -r
fi
