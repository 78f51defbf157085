#!/usr/bin/env bash
# build.sh: `make deb`. Makes Debian packages of what `make all cluster` built, for
# the major version of PostgreSQL that pg_config names, below build/deb.
#
# usage: build.sh [extension]     with that word, it leaves out vecextd
#        GPU=yes adds the package of what `make gpu` built.
#
# debhelper wants a folder debian/ at the top of a source tree; it gets one that is
# made here from cluster/packaging/debian: @PG@ stands for the major version, @SERVER@ for
# the whole one, and debian/changelog follows from vecext.control and the last commit.
# debian/rules installs from the repository (VECEXT_REPO).
set -euo pipefail
repo=$(cd "$(dirname "$0")/../.." && pwd)
tree=$repo/build/deb/tree
server=$(${PG_CONFIG:-pg_config} --version | sed -E 's/^PostgreSQL ([0-9.]+).*/\1/')
pg=${server%%.*}
version=$(sed -n "s/^default_version = '\(.*\)'/\1/p" "$repo/vecext.control")
# Such as debian12. The packages of each system need their own names, and a newer system's must win.
system=$(. /etc/os-release && echo "$ID${VERSION_ID:-}" | tr -cd 'a-z0-9.')
case ${1:-} in
'') ;;
extension) export DEB_BUILD_PROFILES=pkg.vecext.extension ;;
*) echo "build.sh: expected no argument or \"extension\", not \"$1\"" >&2 && exit 2 ;;
esac
[ "${GPU:-}" != yes ] || export DEB_BUILD_PROFILES="pkg.vecext.gpu ${DEB_BUILD_PROFILES:-}"

rm -rf "$repo/build/deb"
mkdir -p "$tree/debian"
for file in "$repo"/cluster/packaging/debian/*; do
	name=$(basename "$file")
	sed "s/@PG@/$pg/g; s/@SERVER@/$server/g" "$file" >"$tree/debian/${name/@PG@/$pg}"
done
chmod 755 "$tree/debian/rules"
cp "$repo"/cluster/packaging/{vecextd.service,config.yaml,vecextd.8,vecext-migrate.1} "$tree/"
cp "$repo"/cluster/packaging/{prometheus/vecextd.rules.yml,grafana/vecextd.json} "$tree/"
# The manual keeps its folders, so that the links between its pages work.
(cd "$repo" && cp --parents README.md docs/*.{md,png} docs/*/*.md docs/pictures/*.svg docs/examples/*.{py,txt} "$tree/")
cat >"$tree/debian/changelog" <<END
vecext ($version-1.$system) unstable; urgency=medium

  * See /usr/share/doc/postgresql-$pg-vecext/changelog.gz.

 -- vecext <vecext@localhost>  $(git -C "$repo" log -1 --format=%cD 2>/dev/null || date -R)
END

log=$repo/build/deb/build.log
(cd "$tree" && VECEXT_REPO=$repo dpkg-buildpackage -b -us -uc -nc) >"$log" 2>&1 || { tail -n 40 "$log" >&2; exit 1; }
rm -rf "$tree"
ls "$repo"/build/deb/*.deb
