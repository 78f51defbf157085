#!/usr/bin/env bash
# wheel_bare.test.sh: the wheel and the tarball on a bare Debian 13 with only Python, as root and as a user. Then
# the Debian packages open a storage of the wheel. Part of `make check-long` only: it downloads Debian and needs root.
STAGE_BIN=unused
. "$(dirname "$0")/../harness/tap.sh"
. "$harness/debian.sh"

builds "make wheel bundle" make -s -C "$repo" wheel bundle
version=$(sed -n "s/^default_version = '\(.*\)'/\1/p" "$repo/vecext.control")
debian_start trixie
ok "Python installs" within apt-get -q -y --no-install-recommends install python3-venv
fails "there is no compiler and no PostgreSQL" within sh -c 'command -v cc || command -v psql || ls /usr/lib/*/libpq*'
mkdir "$root/files"
cp "$repo/build/dist/vecext-$version"-*.{whl,tar.gz} "$repo/test/e2e/wheel"/*.py "$harness/timed.py" "$root/files/"
within useradd --create-home ann

processes() { readlink /proc/[0-9]*/root | grep -cxF "$root"; }

# ---- the wheel ----

first_answer='cd && python3 -m venv env && env/bin/pip -q install --no-index /files/*.whl && env/bin/python /files/first_answer.py data'
for user in root ann; do
	home=$(within getent passwd "$user" | cut -d : -f 6)
	is "$(as "$user" env HOME="$home" python3 /files/timed.py "$home/times" first sh -c "$first_answer" 2>&1)" 2 "$user gets a first answer"
	at_most "$(cut -d ' ' -f 2 "$root$home/times")" 15 "CPU seconds for a new environment, pip and that answer"
	is "$(as "$user" "$home/env/bin/python" /files/first_answer.py 2>&1)" 2 "also from a temporary server"
	is "$(as "$user" env -C "$home" env/bin/vecext psql data -XAtc 'SELECT count(*) FROM qdrant.c' 2>&1)" 2 "psql sees the points"
	is "$(processes)" 0 "no process is left"
done
is "$(stat -c %a "$root/root")" 700 "root's home is still closed"

debian_sources /source
refusal=$(within /root/env/bin/pip install --no-index /source 2>&1)
like "$refusal" 'needs more Debian packages.*apt-get install .*g\+\+.*postgresql-17.*patchelf' "a build from source names the missing packages"

openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=test -addext subjectAltName=IP:127.0.0.1 \
	-keyout "$root/files/key.pem" -out "$root/files/certificate.pem" 2>/dev/null
rm -r "$root/etc/ssl/certs"
like "$(within /root/env/bin/python /files/download.py 2>&1)" 'CA cert|certificate' "without authorities, a download by HTTPS fails"
install -D "$root/files/certificate.pem" "$root/etc/pki/tls/certs/ca-bundle.crt"
is "$(within /root/env/bin/python /files/download.py 2>&1)" 2 "it finds them where Fedora keeps them"

# ---- the tarball, as a peer, which needs etcd ----

mkdir "$root/opt/a b" && tar -C "$root/opt/a b" --strip-components 1 -xf "$root"/files/*.tar.gz
peer_port=$(free_port)
service_start ann "$home" QDRANT__SERVICE__HOST=127.0.0.1 QDRANT__CLUSTER__P2P__PORT="$peer_port" "/opt/a b/bin/vecextd" --uri "http://127.0.0.1:$peer_port"
like "$(get "$url/cluster")" '"status":"enabled"' "the tarball runs a peer"
like "$(get -X PUT "$url/collections/c" -d '{"vectors":{"size":2,"distance":"Dot"}}')" '"result":true' "which makes a collection"
is "$(as ann "/opt/a b/bin/psql" -XAt -h "$home/storage/postgres/socket" -U postgres -c 'SELECT count(*) FROM qdrant.c')" 0 "that its psql sees"
service_end
is "$(processes)" 0 "no process is left"

# ---- the packages of this system, which have the wheel's PostgreSQL ----

tar -C "$root/root/data" -cf "$tap_work/storage.tar" .
debian_start "$(. /etc/os-release && echo "$VERSION_CODENAME")"
debian_packages
ok "the packages install" within sh -c 'apt-get -q -y --no-install-recommends install /packages/*.deb'
mkdir -p "$root/var/lib/vecextd/storage" && tar -C "$root/var/lib/vecextd/storage" -xf "$tap_work/storage.tar"
rm "$tap_work/storage.tar"
within chown -R vecextd:vecextd /var/lib/vecextd/storage
service_start vecextd /var/lib/vecextd vecextd --config-path /etc/vecextd/config.yaml
like "$(get -X POST "$url/collections/c/points/query" -d '{"query":[1,2],"limit":1}')" '"id":2,' "their vecextd finds the wheel's point"
service_end
done_testing
