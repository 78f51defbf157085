#!/usr/bin/env bash
# debian_source.sh: unpacks the upstream source of a Debian package into a new folder.
#
# usage: debian_source.sh RELEASE PACKAGE DIR
#
# It needs no root and no deb-src entry: apt works with lists of its own, and checks their signatures.
set -euo pipefail
target=$(realpath -m "${3:?usage: debian_source.sh RELEASE PACKAGE DIR}")
work=$(mktemp -d)
chmod 755 "$work" # apt downloads as a user of its own
trap 'rm -rf "$work"' EXIT
cd "$work"
mkdir -p lists/partial
echo "deb-src [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] http://deb.debian.org/debian $1 main" >sources.list

source_apt() {
	apt-get -qq -o Dir::Etc::SourceList="$work/sources.list" -o Dir::Etc::SourceParts=- \
		-o Dir::State::Lists="$work/lists" -o Dir::Cache="$work" "$@"
}
source_apt --error-on=any update
source_apt --download-only source "$2"
rm -f ./*.asc
mkdir "$target"
tar --no-same-owner --strip-components=1 -C "$target" -xf ./*.orig.tar.*
