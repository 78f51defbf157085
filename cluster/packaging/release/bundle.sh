#!/usr/bin/env bash
# bundle.sh: one job of the release workflow, for root in a new container of Debian. It leaves in build/dist the
# wheel, the tarball, and the sources of Debian's files in them. The GPL and the LGPL require that we offer those.
set -euo pipefail
cd "$(dirname "$0")/../../.."

# The archive keeps only the sources of current versions.
sed -i 's/^Types: deb$/Types: deb deb-src/' /etc/apt/sources.list.d/debian.sources
apt-get -q update
DEBIAN_FRONTEND=noninteractive apt-get -q -y upgrade
apt-get -q -y --no-install-recommends install git make
git config --global --add safe.directory "$PWD"
make wheel bundle

tarball=$(echo "$PWD"/build/dist/*.tar.gz)
sources=$(mktemp -d)
tar -xOf "$tarball" --wildcards '*/share/doc/SOURCES' | grep -v '^#' | env -C "$sources" xargs apt-get -q source --download-only
chmod 755 "$sources"
tar -C "$sources" -cf "${tarball%.tar.gz}-library-sources.tar" .
