#!/usr/bin/env bash
# release_files.sh: suite "release_files" checks the workflows, the Helm chart, the compose
# files and the systemd unit with their own tools, and META.json. It starts nothing and publishes nothing.
STAGE_BIN=unused
. "$(dirname "$0")/../tap.sh"
cd "$repo" || exit 1
chart=cluster/packaging/chart
. "$harness/release_tools.sh"
. "$harness/installers.sh"

# have TOOL: reports a skipped case if it is missing.
have() {
	has_tools "$1" && return
	skip "$1" "$missing"
	return 1
}

render() { helm template db "$chart" --namespace shop "$@" 2>&1; }

# fits_schemas VERSION MANIFESTS
fits_schemas() {
	echo "$2" >"$tap_work/manifests.yaml"
	"$client_dir/bin/kubernetes-validate" --strict --kubernetes-version "$1" "$tap_work/manifests.yaml"
}

check_schemas() {
	local version
	# It brings the schemas of Kubernetes with it. kubeconform would download them.
	echo kubernetes-validate==1.37.0 >"$tap_work/requirements.txt"
	if ! python_client kubernetes-validate "$tap_work/requirements.txt"; then
		skip "the schemas of Kubernetes" "$missing"
		return
	fi
	for version in 1.25 1.37; do
		ok "the defaults fit the schemas of Kubernetes $version" fits_schemas "$version" "$plain"
		ok "so do all options" fits_schemas "$version" "$full"
	done
	fails "a misspelled field would be found" fits_schemas 1.37 "${plain/periodSeconds/periodSecs}"
}

if have actionlint; then
	ok "the workflows pass actionlint" actionlint .github/workflows/*.yml
fi

if have helm; then
	ok "the chart passes helm lint" helm lint --strict "$chart"
	plain=$(render)
	like "$plain" 'replicas: 3' "it runs three peers"
	like "$plain" 'name: db-peers.*clusterIP: None.*serviceName: db-peers' "behind a headless service"
	like "$plain" 'QDRANT_URI, value: "http://[$][(]POD_NAME[)].db-peers.shop.svc:6335' "each has its own address"
	like "$plain" 'bootstrap: http://db-0.db-peers.shop.svc:6335' "and joins the first"
	full=$(render --set peers=32,apiKeySecret=keys,peerTlsSecret=certificates,storage.className=fast,podAnnotations.team=search \
		--set serviceAccountName=backups \
		--set sqlPasswordSecret=sql,upgradePostgres=true,readOnlyRootFilesystem=true,podSecurityContext.runAsUser=1000650000 \
		--set 'reinitPeers={1},env[0].name=AWS_REGION,env[0].value=eu-west-1,tolerations[0].key=search')
	like "$full" 'QDRANT__SERVICE__API_KEY.*name: "keys"' "the API key comes from a secret"
	like "$full" 'QDRANT_URI, value: "https:.*P2P__ENABLE_TLS.*secretName: "certificates"' "peers can use TLS"
	like "$full" 'serviceAccountName: "backups"' "the pods can have their own account"
	like "$full" 'team: search.*name: AWS_REGION' "annotations and variables reach the pods"
	is "$(render -s templates/statefulset.yaml --set 'bootstrapPeer=1,reinitPeers={1}')" "$(render -s templates/statefulset.yaml)" \
		"the values for repairs restart no pod"
	like "$plain" '"runAsNonRoot":true,"runAsUser":101,.*"RuntimeDefault".*allowPrivilegeEscalation: false.*drop: .ALL' \
		"the pods have the fields that the policy restricted demands"
	is "$(render --set podSecurityContext=null,readOnlyRootFilesystem=null)" "$plain" "also with the values of an older release"
	like "$full" '"runAsUser":1000650000' "their user can be chosen"
	fails "or left to the platform" grep runAsUser <<<"$(render --set podSecurityContext.runAsUser=)"
	fails "SQL is closed by default" grep 'ort: 5432' <<<"$plain"
	like "$full" 'port: 5432.*targetPort: sql.*POSTGRES__PASSWORD.*name: "sql".*containerPort: 5432' "a password opens it"
	check_schemas
	like "$(render --set peers=101)" '^Error.*peers' "101 peers are refused"
	like "$(render --set bootstrapPeer=3)" '^Error.*less than peers' "a pod that does not exist cannot be joined"
	like "$(render --set replicas=3)" '^Error.*replicas' "an unknown value is refused"
fi

if have docker-compose; then
	for file in cluster/packaging/compose*.yaml; do
		ok "$file is valid" docker-compose -f "$file" config --quiet
	done
fi

ok "META.json has the keys that PGXN requires" jq -e \
	'.name and .abstract and .version and .maintainer and .license and ."meta-spec".version and all(.provides[]; .version)' META.json
ok "and names files that exist" xargs ls <<<"$(jq -r '.provides[] | .file, .docfile' META.json)"

# The unit's program need not be installed here.
if have systemd-analyze; then
	sed 's|^ExecStart=/usr/bin/vecextd|ExecStart=/bin/true|' cluster/packaging/vecextd.service >"$tap_work/vecextd.service"
	is "$(systemd-analyze verify --man=no "$tap_work/vecextd.service" 2>&1 | grep vecextd)" "" "systemd accepts the unit"
fi
done_testing
