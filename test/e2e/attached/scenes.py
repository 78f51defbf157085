# scenes.py: the API serves an application's tables, and SQL writes a single node's collections.

import os
import warnings

import api_writes
import definitions
import tap
import tenants
import twins
import values
import view_writes
import write_filters
from peers import Cluster
from session import Session
from tables import WITH_TOKENS

warnings.filterwarnings("ignore", "Api key is used with an insecure connection")
with Cluster(WITH_TOKENS) as cluster:
    node = cluster.single().start()
    for module in (twins, api_writes, write_filters, values, tenants, definitions, view_writes):
        for name, scene in module.CASES.items():
            if os.environ.get("SCENES", "") in name:
                cluster.case(name, scene, node, Session(node))
tap.finish()
