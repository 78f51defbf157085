# docs/cluster/deployment.md explains how to run and maintain the cluster.

# The number of peers, from 1 to 100. Remove a peer from the cluster before you lower it.
peers: 3

# The number of the pod that new peers join. With an empty volume, that pod founds a cluster.
# So name another one before you replace its volume. A change restarts no pod.
bootstrapPeer: 0

# The numbers of the pods that get --reinit at each start. A change restarts no pod.
reinitPeers: []

# Lets each pod move its volume to the image's version of PostgreSQL before it starts.
upgradePostgres: false

image:
  # The release workflow puts the published image here.
  repository: vecextd
  # Empty means the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

# The name of a Secret with the key "api-key". Without one, every client has full access.
apiKeySecret: ""

# The name of a Secret with the key "password". With one, the service offers SQL on port 5432.
sqlPasswordSecret: ""

# The name of a Secret with tls.crt, tls.key and ca.crt, for TLS between peers. The
# certificate must serve as client and server for *.RELEASE-peers.NAMESPACE.svc.
peerTlsSecret: ""

# The name of an existing ServiceAccount, such as one with a role for S3. Empty means the namespace's default.
serviceAccountName: ""

# vecextd's configuration file. The chart sets the addresses and the storage path.
config:
  # See docs/cluster/healing.md. Both are off by default.
  # cluster:
  #   auto_heal_after_sec: 600
  #   auto_rebalance: true
  postgres:
    # About a quarter of a peer's memory.
    shared_buffers_mb: 512

# The label of a pod that names its zone. Without that label, the peer has none. Empty leaves it to config.
zoneLabel: topology.kubernetes.io/zone

# More variables, as in a pod's specification. They override config, and may use $(POD_NAME).
env: []

# Kubernetes fixes both at the installation. "Grow the volumes" in docs/cluster/deployment.md shows the way around.
storage:
  size: 10Gi
  # Empty means the default storage class.
  className: ""

service:
  type: ClusterIP

resources:
  requests:
    cpu: "1"
    memory: 2Gi

# Changes to the pods' security context, which meets the policy "restricted". Its ids are runAsUser: 101,
# runAsGroup: 103 and fsGroup: 2000. An empty text removes a field, for platforms that assign the ids.
podSecurityContext: {}

# With true, every path in config must lie in the volume.
readOnlyRootFilesystem: false

podAnnotations: {}
nodeSelector: {}
tolerations: []
