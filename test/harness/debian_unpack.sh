#!/usr/bin/env bash
# debian_unpack.sh: unpacks packages of a Debian release, or the upstream source of one, into a new folder.
#
# usage: debian_unpack.sh deb|deb-src RELEASE PACKAGE DIR     for deb, PACKAGE may be a list with spaces
#
# It installs nothing and needs no root: apt works with lists of its own, and checks their signatures.
set -euo pipefail
target=$(realpath -m "${4:?usage: debian_unpack.sh deb|deb-src RELEASE PACKAGE DIR}")
work=$(mktemp -d)
chmod 755 "$work" # apt downloads as a user of its own
trap 'rm -rf "$work"' EXIT
cd "$work"
mkdir -p lists/partial
echo "$1 [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] http://deb.debian.org/debian $2 main" >sources.list

private_apt() {
	apt-get -qq -o Dir::Etc::SourceList="$work/sources.list" -o Dir::Etc::SourceParts=- \
		-o Dir::State::Lists="$work/lists" -o Dir::State::Status=/dev/null -o Dir::Cache="$work" "$@"
}
private_apt --error-on=any update
mkdir "$target"
if [ "$1" = deb ]; then
	read -ra packages <<<"$3"
	private_apt download "${packages[@]}"
	for file in ./*.deb; do
		dpkg-deb --extract "$file" "$target"
	done
else
	private_apt --download-only source "$3"
	rm -f ./*.asc
	tar --no-same-owner --strip-components=1 -C "$target" -xf ./*.orig.tar.*
fi
