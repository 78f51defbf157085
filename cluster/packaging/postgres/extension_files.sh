#!/usr/bin/env bash
# extension_files.sh: lays out the packages of a folder as CloudNativePG mounts an extension.
#
# usage: extension_files.sh DIR [PACKAGES]     by default those of build/deb
#
# DIR gets lib, share/extension and licenses. Its folder system gets the libraries that the extension
# needs and the server does not, because the server's image may lack them.
set -euo pipefail
target=$1
unpacked=$(mktemp -d)
trap 'rm -rf "$unpacked"' EXIT

libraries_of() { ldd "$@" | awk '$2 == "=>" { print $3 }' | sort -u; }

for package in "${2:-$(dirname "$0")/../../../build/deb}"/postgresql-*.deb; do
	dpkg-deb --extract "$package" "$unpacked"
done
install -D -m 644 -t "$target/lib" "$unpacked"/usr/lib/postgresql/*/lib/*.so
install -D -m 644 -t "$target/share/extension" "$unpacked"/usr/share/postgresql/*/extension/*
install -D -m 644 -t "$target/licenses/vecext" "$unpacked"/usr/share/doc/postgresql-*-vecext/copyright*

server=$("${PG_CONFIG:-pg_config}" --bindir)/postgres
comm -23 <(libraries_of "$unpacked"/usr/lib/postgresql/*/lib/*.so) <(libraries_of "$server") | while read -r library; do
	install -D -m 644 -t "$target/system" "$library"
	package=$(dpkg-query --search "*/${library##*/}" | sed -n '1s/:.*//p')
	install -D -m 644 -t "$target/licenses/$package" "/usr/share/doc/$package/copyright"
done
