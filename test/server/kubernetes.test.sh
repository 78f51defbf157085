#!/usr/bin/env bash
# kubernetes.test.sh: the chart on a real API server of Kubernetes, with its controllers and the policy restricted.
# There is no kubelet, so no pod runs. Everything happens in a network of its own, which nothing can leave.
STAGE_BIN=unused
. "$(dirname "$0")/../harness/tap.sh"
cd "$repo" || exit 1
chart=cluster/packaging/chart released=1c1f61aa

if [ "${1:-}" != inside ]; then
	. "$harness/release_tools.sh"
	hash helm 2>/dev/null || skip_all "$missing"
	has_tools micromamba etcd ip || skip_all "$missing"
	unshare --net true 2>/dev/null || lacks "a network namespace needs root" || skip_all "$missing"
	cached kubernetes "1.34 $(uname -m)" \
		timeout 600 micromamba create -y -p ./tools --override-channels -c conda-forge kubernetes-server=1.34 || skip_all "$missing"
	PATH="$cached_dir/tools/bin:$PATH" exec unshare --net test/server/kubernetes.test.sh inside
fi

state=$tap_work/state servers=()
rm -rf "$state" && mkdir "$state"
unset "${!HELM_@}" "${!KUBERNETES_@}"
export KUBECONFIG=$state/config KUBECACHEDIR=$state/cache HELM_{CACHE,CONFIG,DATA}_HOME="$state/helm" no_proxy='*'

serve() { # PROGRAM FLAG...
	"$@" >"$tap_work/$1.log" 2>&1 &
	servers+=("$!")
}

stop_servers() {
	kill -KILL "${servers[@]}"
	wait
	rm -rf "$state"
	tap_cleanup
} 2>/dev/null

start_kubernetes() {
	ip link set lo up
	openssl genrsa -out "$state/accounts.key" 2048 2>/dev/null
	echo 'secret,admin,1,system:masters' >"$state/tokens.csv"
	trap stop_servers EXIT
	serve etcd --data-dir "$state/etcd"
	serve kube-apiserver --etcd-servers http://127.0.0.1:2379 --cert-dir "$state" --token-auth-file "$state/tokens.csv" \
		--bind-address 127.0.0.1 --advertise-address 127.0.0.1 --endpoint-reconciler-type none \
		--service-cluster-ip-range 10.96.0.0/24 --service-account-issuer https://127.0.0.1 \
		--service-account-key-file "$state/accounts.key" --service-account-signing-key-file "$state/accounts.key"
	{
		kubectl config set-cluster test --server https://127.0.0.1:6443 --insecure-skip-tls-verify
		kubectl config set-credentials admin --token secret
		kubectl config set-context test --cluster test --user admin --namespace shop
		kubectl config use-context test
	} >/dev/null
	wait_until 120 quietly kubectl get --raw /readyz ||
		bail_out "the API server does not start$(echo && diag "$(tail -n 20 "$tap_work/kube-apiserver.log")")"
	serve kube-controller-manager --kubeconfig "$KUBECONFIG" --leader-elect=false --secure-port 0 \
		--controllers statefulset,serviceaccount,disruption,garbagecollector,persistentvolume-binder
	kubectl create -f test/server/kubernetes/cluster.yaml >/dev/null || bail_out "no namespace"
	wait_until 60 quietly kubectl get serviceaccount default || bail_out "the controllers do not start"
}

# field KIND RELEASE PATH: prints that field of each such object of the release.
field() { kubectl get "$1" -l "app.kubernetes.io/instance=$2" -o "jsonpath={.items[*]$3}"; }
upgrade() { helm upgrade vectors "$chart" --reuse-values "$@" 2>&1; }
documented() { awk -v RS='```' -v word="$1" 'NR % 2 == 0 && index($0, word)' docs/cluster/deployment.md | tail -n +2; }
refuses_root() { kubectl get events --field-selector involvedObject.name=root | grep -q 'violates PodSecurity.*runAsUser=0'; }

start_kubernetes

ok "the manual's commands install the chart" bash -ec "$(documented 'helm install')"
becomes "vectors-0 vectors-1 vectors-2" "the policy restricted admits its pods" field pods vectors .metadata.name
becomes "Bound Bound Bound" "each has a volume" field pvc vectors .status.phase
becomes 3 "the disruption budget covers them" field pdb vectors .status.expectedPods
ok "a release that runs as root installs" helm install root "$chart" --set peers=1,podSecurityContext.runAsUser=0
ok "but the policy refuses its pod" wait_until 60 refuses_root
ok "a release with all options installs" helm install full "$chart" \
	--set peers=1,apiKeySecret=keys,peerTlsSecret=tls,sqlPasswordSecret=sql,serviceAccountName=default,upgradePostgres=true \
	--set readOnlyRootFilesystem=true,podSecurityContext.runAsUser=1000650000,storage.className=other,storage.size=1.5Gi
becomes full-0 "and its pod is admitted" field pods full .metadata.name
ok "it can be upgraded, though Kubernetes has rewritten its size" helm upgrade full "$chart" --reuse-values --set peers=2

# ---- grow the volumes ----

pods=$(field pods vectors .metadata.uid)
like "$(upgrade --set storage.size=20Gi,bootstrapPeer=1)" 'storage.size from 10Gi to 20Gi. See "Grow the volumes"' \
	"another size is refused, with a pointer to the recipe"
like "$(upgrade --set storage.className=other)" 'storage.className from "" to "other"' "so is another class"
like "$(field configmap vectors .data.bootstrap)" '//vectors-0[.]' "nothing else has changed"
ok "the manual's recipe grows the volumes" bash -ec "$(documented cascade=orphan)"
is "$(field pvc vectors .spec.resources.requests.storage)" "20Gi 20Gi 20Gi" "each claim asks for the new size"
owner=$(field statefulset vectors .metadata.uid)
becomes "$owner $owner $owner" "the new StatefulSet adopts the pods" field pods vectors '.metadata.ownerReferences[0].uid'
becomes 3 "and takes them for up to date" field statefulset vectors .status.updatedReplicas
is "$(field pods vectors .metadata.uid)" "$pods" "none has restarted"
ok "a peer is added" upgrade --set peers=4
becomes "20Gi 20Gi 20Gi 20Gi" "its claim has the new size" field pvc vectors .spec.resources.requests.storage

# ---- the manual's other upgrades ----

for values in peers=3 'bootstrapPeer=1,reinitPeers={1,2}' image.tag=next,upgradePostgres=true \
	sqlPasswordSecret=sql,peerTlsSecret=tls config.cluster.auto_rebalance=true service.type=NodePort resources.limits.memory=4Gi; do
	ok "an upgrade sets $values" upgrade --set "$values"
done
if git cat-file -e "$released" 2>/dev/null; then
	git archive "$released" "$chart" | tar -x -C "$state"
	ok "the chart of 0.4.0 installs" helm install old "$state/$chart"
	ok "and this one upgrades it" helm upgrade old "$chart" --reuse-values
else
	skip "the upgrade from 0.4.0" "this clone lacks the commit $released"
fi
ok "the release can be removed" helm uninstall vectors
is "$(field pvc vectors .status.phase)" "Bound Bound Bound Pending" "its volumes stay"
done_testing
