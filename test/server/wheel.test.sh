#!/usr/bin/env bash
# wheel.test.sh: the wheel is small and complete, pip installs it, and it behaves as the tests in e2e/wheel expect.
. "$(dirname "$0")/../harness/tap.sh"
. "$harness/installers.sh"
. "$harness/place.sh"

has_tools patchelf || skip_all "$missing: .ci/deps.sh packages-bundle.txt"
python_client arrow "$e2e/wheel/requirements-arrow.txt" || skip_all "PyArrow: $missing"
arrow=$(echo "$client_dir"/lib/python3*/site-packages)
python_client python || skip_all "the packages of test/e2e/python: $missing"
build_sidecar
rm -rf "$tap_work/dist"
builds "the wheel" "$repo/cluster/packaging/wheel/backend.py" "$tap_work/dist"
wheel=$(echo "$tap_work"/dist/*.whl)
at_most "$(($(stat -c %s "$wheel") / 1000))" 50000 "its size in kB"

# Every user can run Debian's Python.
home=$(place "$tap_work")/environment
rm -rf "$home"
/usr/bin/python3 -m venv --without-pip "$home" || bail_out "no environment"
ok "pip installs it without an index" "${pip[@]}" --python "$home/bin/python" install --no-index "$wheel"
bundle=$(echo "$home"/lib/python3*/site-packages/vecext/_bundle)
ok "it is marked as typed" test -e "$bundle/../py.typed"
host_libraries=$(ldd "$bundle/bin/vecextd" "$bundle"/lib/postgresql/*/{bin/p*,lib/*.so} | grep ' => ' | grep -vF "$bundle" | awk '{ print $1 }' | sort -u)
is "$(grep -vE '^lib(c|m|resolv|stdc\+\+|gcc_s)\.so' <<<"$host_libraries")" "" "it takes only glibc and the C++ runtime from the host"
like "$(cat "$bundle/share/doc/SOURCES")" 'gnutls28=.*postgresql-[0-9]+=.*readline=.*snowball=' "it names the sources of what it has from Debian"
ok "and has their licenses" ls "$bundle"/share/doc/{libgnutls30*/copyright,libreadline*/copyright,common-licenses/GPL-3}

adopt behaviour env WHEEL_HOME="$home" PEERS_PYTHON="$client_dir/bin/python" "$e2e/run.sh" wheel/behaviour.py
adopt loading env WHEEL_HOME="$home" MORE_PACKAGES="$arrow" PEERS_PYTHON="$client_dir/bin/python" "$e2e/run.sh" \
	wheel/files.py wheel/tables.py wheel/models.py
rm -rf "$home"
done_testing
