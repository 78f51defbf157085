#!/usr/bin/env bash
# arm64_root.sh: unpacks Debian's arm64 packages of our dependencies into a folder, for cross builds.
#
# usage: arm64_root.sh DIR
#
# It installs nothing and needs no root: apt works with lists of its own. DIR is kept until the
# list of packages changes, and may be copied. DIR/pg_config describes the PostgreSQL in DIR.
set -euo pipefail
repo=$(cd "$(dirname "$0")/../.." && pwd)
root=$(realpath -m "${1:?usage: arm64_root.sh DIR}")

mapfile -t libraries < <("$repo/.ci/packages.sh" packages-build.txt | grep -E '^(lib.*|.*-dev)$')
libraries+=(libgtest-dev libgomp1 libpam0g libsystemd0 libxml2) # the last three are for the server
# These come without their dependencies, among which is LLVM.
mapfile -t postgresql < <("$repo/.ci/packages.sh" packages-build.txt | grep '^postgresql-')
wanted="${libraries[*]} ${postgresql[*]}"
[ "$(cat "$root/packages" 2>/dev/null)" != "$wanted" ] || exit 0
if [ -e "$root" ] && [ ! -e "$root/packages" ]; then
	echo "arm64_root.sh: $root exists, and this script did not make it" >&2
	exit 1
fi

work=$(mktemp -d)
chmod 755 "$work" # apt downloads as a user of its own
trap 'rm -rf "$work"' EXIT
mkdir -p "$work"/{lists,archives}/partial
touch "$work/status"
arm64_apt() {
	apt-get -qq -o APT::Architecture=arm64 -o APT::Architectures=arm64 -o Dir::State="$work" \
		-o Dir::State::Status="$work/status" -o Dir::Cache="$work" "$@"
}
arm64_apt --error-on=any update
arm64_apt --download-only --no-install-recommends install "${libraries[@]}"
(cd "$work/archives/partial" && arm64_apt download "${postgresql[@]}")
# The cross compiler has its own headers of the C library, and two versions do not mix.
rm "$work"/archives/{libc6-dev,linux-libc-dev}_*.deb

rm -rf "$root"
mkdir -p "$root"
touch "$root/packages"
for package in "$work"/archives/{,partial/}*.deb; do
	dpkg-deb --extract "$package" "$root"
done
# An absolute link would lead out of the folder.
find "$root" -lname '/*' -print0 | while IFS= read -r -d '' link; do
	ln -sfn "$(realpath -ms --relative-to="${link%/*}" "$root$(readlink "$link")")" "$link"
done

cat >"$root/pg_config" <<'END'
#!/bin/sh
root=$(dirname "$(realpath "$0")")
exec qemu-aarch64 -L "$root" "$root"/usr/lib/postgresql/*/bin/pg_config "$@"
END
chmod +x "$root/pg_config"
echo "$wanted" >"$root/packages"
