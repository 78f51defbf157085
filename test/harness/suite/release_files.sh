#!/usr/bin/env bash
# release_files.sh: suite "release_files" checks the release workflow, the Helm chart and the
# compose files with their own tools. It starts no container and publishes nothing.
# Debian 12 lacks these tools. They come from the PATH or, through micromamba, from conda-forge.
STAGE_BIN=unused
# shellcheck source=test/harness/tap.sh
. "$(dirname "$0")/../tap.sh"
cd "$repo" || exit 1
chart=cluster/packaging/chart
tools=$repo/build/release-tools
PATH=$tools/bin:$PATH

if ! hash actionlint helm docker-compose 2>/dev/null && command -v micromamba >/dev/null; then
	timeout 600 micromamba create -q -y -p "$tools" --override-channels -c conda-forge \
		actionlint kubernetes-helm docker-compose 2>&1 | sed 's/^/# /'
	hash -r
fi

# have TOOL: reports a skipped case if it is missing.
have() {
	command -v "$1" >/dev/null && return
	tap_case pass "$1 # SKIP $1 is not installed, and micromamba did not provide it"
	return 1
}

render() { helm template db "$chart" --namespace shop "$@" 2>&1; }

if have actionlint; then
	ok "the release workflow passes actionlint" actionlint .github/workflows/release.yml
fi

if have helm; then
	ok "the chart passes helm lint" helm lint --strict "$chart"
	plain=$(render)
	like "$plain" 'replicas: 3' "it runs three peers"
	like "$plain" 'name: db-peers.*clusterIP: None.*serviceName: db-peers' "behind a headless service"
	like "$plain" '--uri=http://[$][(]POD_NAME[)].db-peers.shop.svc:6335' "each has its own address"
	like "$plain" '--bootstrap=http://db-0.db-peers.shop.svc:6335' "and joins the first"
	secured=$(render --set apiKeySecret=keys,peerTlsSecret=certificates,storage.className=fast)
	like "$secured" 'QDRANT__SERVICE__API_KEY.*name: "keys"' "the API key comes from a secret"
	like "$secured" '--uri=https:.*P2P__ENABLE_TLS.*secretName: "certificates"' "peers can use TLS"
	like "$(render --set peers=8)" '^Error.*peers' "eight peers are refused"
	like "$(render --set replicas=3)" '^Error.*replicas' "an unknown value is refused"
fi

if have docker-compose; then
	for file in cluster/packaging/compose*.yaml; do
		ok "$file is valid" docker-compose -f "$file" config --quiet
	done
fi
done_testing
