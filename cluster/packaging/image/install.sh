#!/bin/sh
# install.sh: turns a bare Debian into the image of vecextd. Our packages lie beside this file.
set -eu
packages=$(dirname "$0")
export DEBIAN_FRONTEND=noninteractive

add() { apt-get install -y --no-install-recommends "$@"; }

# Existing volumes belong to these ids, and the chart names them.
groupadd --system --gid 103 vecextd
useradd --system --uid 101 --gid 103 --home-dir /var/lib/vecextd --shell /usr/sbin/nologin vecextd

# A slim image would drop the licenses of the libraries inside our programs.
echo 'path-include /usr/share/doc/*/copyright.*' >/etc/dpkg/dpkg.cfg.d/vecext
mkdir -p /etc/postgresql-common/createcluster.d
echo 'create_main_cluster = false' >/etc/postgresql-common/createcluster.d/image.conf
apt-get update
add "$packages"/vecextd_*.deb "$packages"/postgresql-*-vecext_*.deb etcd-server libnss-wrapper python3-yaml

# --upgrade-postgres needs the programs that wrote the volume. Their libraries install beside the newer ones.
if [ ! -d /usr/lib/postgresql/15 ]; then
	printf 'deb http://deb.debian.org/%s main\n' 'debian bookworm' 'debian-security bookworm-security' \
		>/etc/apt/sources.list.d/bookworm.list
	apt-get update
	add "$packages"/pg15/*.deb
	rm /etc/apt/sources.list.d/bookworm.list
fi
rm -rf /var/lib/apt/lists/*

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
