#!/bin/sh
# install.sh: turns a bare Debian into the image of vecextd. Our packages lie beside this file.
set -eu
cd "$(dirname "$0")"
export DEBIAN_FRONTEND=noninteractive
system=$(. /etc/os-release && echo "$ID${VERSION_ID:-}")
architecture=$(dpkg --print-architecture)

add() { apt-get install -y --no-install-recommends "$@"; }

# ours NAME SYSTEM: prints the file of that package.
ours() {
	set -- "$1" "$2" ./"$1"_*."$2_$architecture.deb"
	if [ $# != 3 ] || [ ! -e "$3" ]; then
		echo "install.sh: expected one package $1 for $2 on $architecture, but build/deb has:" ./*.deb >&2
		return 1
	fi
	echo "$3"
}

# repack NAME: writes NAME.deb, which is Debian's package without the tools for managing clusters and without JIT.
# Those bring Perl, LLVM and locales. Removing them by force instead would break apt in derived images.
repack() {
	apt-get download "$1"
	dpkg-deb --raw-extract "$1"_*.deb "$1"
	rm -rf "$1"/usr/lib/postgresql/*/lib/bitcode "$1"/usr/lib/postgresql/*/lib/llvmjit*
	find "$1/DEBIAN" -type f ! -name control -delete
	needs=$(dpkg-deb --field "$1"_*.deb Depends | tr , '\n' |
		grep -vE '^ ?(libllvm|locales|postgresql-(client-)?common|ssl-cert|debconf)' | paste -s -d ,)
	sed -i "s/^Depends: .*/Depends: $needs/; s/^Version: .*/&+vecext/" "$1/DEBIAN/control"
	dpkg-deb -Znone --build "$1" "$1.deb"
}

# add_postgresql MAJOR PACKAGE...
add_postgresql() {
	version=$1
	shift
	repack "postgresql-$version"
	repack "postgresql-client-$version"
	add "./postgresql-$version.deb" "./postgresql-client-$version.deb" "$@"
}

# Existing volumes belong to these ids, and the chart names them.
groupadd --system --gid 103 vecextd
useradd --system --uid 101 --gid 103 --home-dir /var/lib/vecextd --shell /usr/sbin/nologin vecextd

# A slim image would drop the licenses of the libraries inside our programs.
echo 'path-include /usr/share/doc/*/copyright.*' >/etc/dpkg/dpkg.cfg.d/vecext
# A derived image may install Debian's whole PostgreSQL.
mkdir -p /etc/postgresql-common/createcluster.d
echo 'create_main_cluster = false' >/etc/postgresql-common/createcluster.d/image.conf

server=$(ours vecextd "$system")
major=$(dpkg-deb --field "$server" Recommends | sed 's/.*postgresql-\([0-9]*\)-vecext.*/\1/')
extension=$(ours "postgresql-$major-vecext" "$system")
apt-get update
add_postgresql "$major" "$server" "$extension" etcd-server libnss-wrapper opendoas python3-yaml
# If root starts vecextd without the entry point, PostgreSQL runs as this user.
adduser --system --group --quiet --no-create-home postgres

# --upgrade-postgres needs the programs that wrote the volume. Their libraries install beside the newer ones.
if [ ! -d /usr/lib/postgresql/15 ]; then
	printf 'deb http://deb.debian.org/%s main\n' 'debian bookworm' 'debian-security bookworm-security' \
		>/etc/apt/sources.list.d/bookworm.list
	extension=$(ours postgresql-15-vecext debian12)
	apt-get update
	add_postgresql 15 "$extension"
	rm /etc/apt/sources.list.d/bookworm.list
fi
apt-get clean
rm -rf /var/lib/apt/lists/* /var/cache/debconf/*-old /var/lib/dpkg/*-old

for client in clusterdb createdb createuser dropdb dropuser pg_amcheck pg_archivecleanup pg_basebackup pg_dump pg_dumpall \
	pg_isready pg_receivewal pg_recvlogical pg_restore pgbench psql reindexdb vacuumdb vacuumlo; do
	ln -s /usr/local/bin/vecextd-sql-client "/usr/bin/$client"
done
printf 'permit nopass nolog vecextd as root cmd /usr/local/bin/vecextd-claim args %s\n' /qdrant/storage /qdrant/snapshots \
	>/etc/doas.conf

# A new volume takes the mode of its folder, and any user must be able to fill it.
chmod 755 /var/lib/vecextd
install -d -m 777 -o vecextd -g vecextd /var/lib/vecextd/storage
install -d -m 777 /qdrant/storage /qdrant/snapshots
mkdir /qdrant/config
ln -s /usr/local/bin/vecextd-entrypoint /qdrant/qdrant
ln -s /usr/local/bin/vecextd-entrypoint /qdrant/entrypoint.sh

# The entry point compares the two files to recognize a user's own.
sed -i '/# Only this machine/d; s/host: 127.0.0.1/host: 0.0.0.0/' /etc/vecextd/config.yaml
chmod 644 /etc/vecextd/config.yaml
cp /etc/vecextd/config.yaml /usr/share/vecextd/config.yaml
