#!/usr/bin/env bash
# monitoring.test.sh: the alert rules and the Grafana dashboard of cluster/packaging. promtool tests
# the rules on made-up series. Then a real Prometheus scrapes three peers and answers every expression.
. "$(dirname "$0")/../harness/tap.sh"
. "$harness/clients.sh"

# Debian's package is only unpacked, because installing it would start a service.
unpack_prometheus() { fetch_package prometheus && dpkg -x ./*.deb . && rm ./*.deb; }

# fetch_package PACKAGE: with package lists of its own if the system's are absent or old. Needs no root.
fetch_package() {
	local own=(-o "Dir::State::Lists=$PWD/lists" -o "Dir::Cache=$PWD/lists")
	apt-get -q download "$1" && return
	mkdir -p lists/partial
	apt-get -q "${own[@]}" update && apt-get -q "${own[@]}" download "$1" && rm -r lists
}

if ! hash prometheus promtool 2>/dev/null; then
	has_tools apt-get || skip_all "Prometheus: $missing"
	cached prometheus "$(</etc/os-release)" unpack_prometheus || skip_all "$missing"
	PATH=$PATH:$cached_dir/usr/bin
fi
rules=$repo/cluster/packaging/prometheus/vecextd.rules.yml
tests=$repo/test/e2e/monitoring/alerts.yml
alerts=$(sed -n 's/^ *- alert: //p' "$rules" | sort)

ok "the rules are valid" promtool check rules --lint-fatal "$rules"
ok "alerts fire and stay quiet as they should" promtool test rules "$tests"
is "$(sed -n 's/^ *- alertname: //p' "$tests" | sort -u)" "$alerts" "each alert has a case in which it fires"
is "$(sed -n 's/^ *- {alertname: \(\w*\),.*/\1/p' "$tests" | sort -u)" "$alerts" "and one in which it does not"
is "$(sed -n 's/^### //p' "$repo/docs/reference/alerts.md" | sort)" "$alerts" "docs/reference/alerts.md explains each"

build_sidecar
export PYTHONPATH=$repo/test/e2e/cluster:$repo/test/e2e/python PYTHONDONTWRITEBYTECODE=1
adopt scraped /usr/bin/python3 "$repo/test/e2e/monitoring/scraped.py"
done_testing
