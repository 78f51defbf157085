# features.py: SQL reads, writes and administers the collections of a cluster.
# The cases run in order on one cluster, and use earlier collections.

import admin
import reads
import tap
import writes
from peers import Cluster

import pages

with Cluster({"service.api_key": "secret", "service.read_only_api_key": "reading"}) as cluster:
    peers = cluster.start(3)
    for name, case in (pages.CASES | reads.CASES | writes.CASES | admin.CASES).items():
        cluster.case(name, case, *peers)
tap.finish()
