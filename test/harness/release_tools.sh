# shellcheck shell=bash
# release_tools.sh: puts actionlint, helm and docker-compose on the PATH, if it can. Source it after tap.sh.
# Debian 12 lacks these tools. They come from the PATH or, through micromamba, from conda-forge.
release_tools=(actionlint kubernetes-helm docker-compose)

if ! hash actionlint helm docker-compose 2>/dev/null && has_tools micromamba &&
	cached release-tools "${release_tools[*]}" \
		timeout 600 micromamba create -y -p ./tools --override-channels -c conda-forge "${release_tools[@]}"; then
	PATH=${cached_dir:?}/tools/bin:$PATH
fi
