# The number of peers, from 1 to 7. Remove a peer from the cluster before you lower it.
peers: 3

image:
  # The release workflow puts the published image here.
  repository: vecextd
  # Empty means the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

# The name of a Secret with the key "api-key". Without one, every client has full access.
apiKeySecret: ""

# The name of a Secret with tls.crt, tls.key and ca.crt, for TLS between peers. The
# certificate must serve as client and server for *.RELEASE-peers.NAMESPACE.svc.
peerTlsSecret: ""

# vecextd's configuration file. The chart sets the addresses and the storage path.
config:
  postgres:
    # About a quarter of a peer's memory.
    shared_buffers_mb: 512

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

nodeSelector: {}
tolerations: []
