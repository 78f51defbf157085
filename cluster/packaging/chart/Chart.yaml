# The Helm chart of a vecextd cluster. See ../README.md.
apiVersion: v2
name: vecext
description: Qdrant's API from PostgreSQL, as a cluster of vecextd peers
type: application
version: 0.5.0
appVersion: "0.5.0"
