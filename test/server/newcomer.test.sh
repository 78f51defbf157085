#!/usr/bin/env bash
# newcomer.test.sh: what README says to somebody with an empty Debian 12, git, make and sudo. In a
# clone: the extension alone, `make quickstart` and the lines that it prints, `make deb` and its
# packages on a second empty system, and the whole `make check`.
# It compiles everything. DEBIAN names another release.
. "$(dirname "$0")/../harness/tap.sh"
. "$(dirname "$0")/../harness/debian.sh"

debian_start "${DEBIAN:-bookworm}"
port=$(free_port)
url=http://127.0.0.1:$port

# ---- an ordinary user ----

ok "sudo, git and make are there" within sh -c 'apt-get -q update && apt-get -q -y --no-install-recommends install sudo git make ca-certificates'
within useradd --create-home ada
echo 'ada ALL=(ALL) NOPASSWD: ALL' >"$root/etc/sudoers.d/ada"
home=$(within sh -c 'echo ~ada')
debian_pip
debian_sources "$home/origin"
within chown -R ada: "$home"
as_ada() { within setpriv --reuid=ada --regid=ada --init-groups -- env HOME="$home" USER=ada VECEXT_PORT="$port" "$@"; }
in_tree() { as_ada sh -c "cd ~/vecext && $1" 2>&1; }
ok "the sources are cloned" as_ada sh -c 'cd ~/origin && git init -q && git add -A &&
	git -c user.name=Ada -c user.email=ada@example.org commit -qm sources && git clone -q "file://$PWD" ~/vecext'

# ---- the extension alone ----

like "$(in_tree make)" 'make deps-extension' "make says what to install"
ok "the extension builds and installs" eval "in_tree 'make deps-extension && make && sudo make install' >'$tap_work/install.log'"
is "$(grep -i warning "$tap_work/install.log")" "" "without a warning"
is "$(in_tree 'find . -user root')" "" "root has written nothing into the clone"
pg=$(within ls /usr/lib/postgresql)

# ---- make quickstart ----

ok "make quickstart succeeds" eval "in_tree 'make quickstart' >'$tap_work/quickstart.log'"
output=$(cat "$tap_work/quickstart.log")
like "$output" "deps: installing .*postgresql-$pg" "it installs what is missing"
like "$output" 'without a server' "and says that it made no server"
is "$(within pg_lsclusters -h)$(ls "$root/etc/postgresql-common/createcluster.d")" "" "nor did it, and leaves no setting"
like "$output" 'Custom Scan \(Vector Search\)' "searches by SQL"
like "$output" '"name": *"btrim"' "and through the API"
# The commands that it prints at the end, each on a line of its own.
like "$(as_ada sh -c "$(sed -n 's/^ *\(psql -h .* demo\)$/\1/p' <<<"$output") -XAtc 'SELECT count(*) > 3500 FROM catalog_docs'")" '^t$' "the printed psql line works"
like "$(as_ada sh -c "$(sed -n "s/^ *\(psql -h .* demo -c .*\)$/\1/p" <<<"$output")")" '\(3 rows\)' "so does that of the API's table"
mapfile -t requests < <(sed -n 's/^ *\(curl .*\)$/\1/p' <<<"$output")
is "${#requests[@]}" 2 "two requests are printed"
for request in "${requests[@]}"; do
	like "$(as_ada sh -c "$request -s")" '"status":"ok"' "$(grep -o '/collections/[a-z/]*' <<<"$request") answers"
done
ok "make quickstart succeeds again" eval "in_tree 'make quickstart' >'$tap_work/again.log'"
like "$(cat "$tap_work/again.log")" '^deps: all packages are installed' "and installs nothing"
ok "make stop succeeds" eval "in_tree 'make stop' >'$tap_work/stop.log'"
fails "the sidecar does not answer any more" get -f "$url/"

# ---- the installed extension, and the packages ----

ok "the system's PostgreSQL starts" within sh -c "pg_createcluster -p $(free_port) $pg main && pg_ctlcluster $pg main start"
ok "and has the extension" as postgres psql -Xqc 'CREATE EXTENSION vecext'
ok "that server ends" within pg_ctlcluster $pg main stop
ok "make deb succeeds" eval "in_tree 'make deb' >'$tap_work/deb.log'"
adopt packages env VECEXT_DEB_BUILT=yes VECEXT_DEB_DIR="$root$home/vecext/build/deb" "$repo/test/server/packages.test.sh"

# ---- make check ----

ok "make check runs" eval "in_tree 'env -u VECEXT_PORT make check' >'$tap_work/check.log'"
like "$(tail -n 1 "$tap_work/check.log")" '^[1-9][0-9]* passed, 0 failed' "and nothing fails"
is "$(grep -liE '^(ok|1[.][.]0).*# skip' "$root$home"/vecext/build/check/*.log | grep -v /unit.log)" "" \
	"only kernels that this CPU lacks are skipped"
note "$(tail -n 2 "$tap_work/check.log")"
# The system is removed at the end.
rsync -dt --delete --include='*.log' --include=times --exclude='*' "$root$home/vecext/build/check/" "$tap_work/suites/"
# As root, which README allows, too: servers then run as user postgres.
ok "and as root" eval "within sh -c 'cd ~ada/vecext && git config --global --add safe.directory \"*\" && make check SUITES=\"regress\"' >'$tap_work/check-root.log' 2>&1"
done_testing
