#!/usr/bin/env bash
# stage.sh: makes a private copy of the PostgreSQL installation with vecext in
# it, so that tests and the demo need no root and never touch the system's
# files. PostgreSQL finds its libraries and share files relative to its own
# binary; programs are copied (a symbolic link would lead back), all else linked.
# The copy lies in DIR, or where place.sh says when the server's user cannot
# reach that.
#
# usage: stage.sh DIR     prints the bin directory of the copy
set -euo pipefail
. "$(dirname "$0")/place.sh"
stage=$(place "${1:?usage: stage.sh DIR}")
pg_config=${PG_CONFIG:-pg_config}
repo=$(cd "$(dirname "$0")/../.." && pwd)
bindir=$($pg_config --bindir) pkglib=$($pg_config --pkglibdir) share=$($pg_config --sharedir)

# Suites may stage at the same time, and while servers run. So files that are current stay untouched.
exec 7<"$stage"
flock 7

rel() { realpath -m --relative-to=/ "$1"; }
programs=$stage/$(rel "$bindir") libraries=$stage/$(rel "$pkglib") shared=$stage/$(rel "$share")
mkdir -p "$programs" "$libraries" "$shared/extension"
find -L "$bindir" -maxdepth 1 -type f -exec cp -Lu -t "$programs" {} +

link_missing() { # FROM TO
	local file missing=()
	for file in "$1"/*; do [ -e "$2/${file##*/}" ] || missing+=("$file"); done
	[ ${#missing[@]} = 0 ] || ln -sf -t "$2" "${missing[@]}"
}
link_missing "$pkglib" "$libraries"
link_missing "$share" "$shared"
link_missing "$share/extension" "$shared/extension"

# conda's programs do not look relative to themselves. Their paths are padded with zeros
# so that an installer can write others in their place, which this does in the copies.
if [ "$("$programs/pg_config" --sharedir)" = "$share" ]; then
	for dir in "$share" "$pkglib"; do
		DIR=$dir STAGE=$stage perl -0777 -pi -e '$room = "\0" x length $ENV{STAGE}; s/\Q$ENV{DIR}\E$room\0/$ENV{STAGE}$ENV{DIR}\0/g' \
			"$programs"/{postgres,pg_config}
	done
fi

# install replaces a changed file by a new one: a server may have the old library mapped.
for file in "$shared"/extension/vecext*; do
	[ -e "$repo/${file##*/}" ] || [ -e "$repo/sql/released/${file##*/}" ] || [ -e "$repo/sql/fdw/${file##*/}" ] || rm -f "$file"
done
install -C -m 755 "$repo"/vecext*.so "$libraries"
shopt -s nullglob
install -C -m 644 "$repo"/sql/released/*.sql "$repo"/sql/alias/*.control "$repo"/vecext.control "$shared/extension"
install -C -m 644 "$repo"/{vecext,vector}--*.sql "$repo"/sql/fdw/vecext_fdw* "$shared/extension"
echo "$programs"
