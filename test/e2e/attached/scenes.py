# scenes.py: all cases of the suite attached_tables, on one node.

import os
import warnings

import api_writes
import definitions
import tap
import tenants
import twins
import view_writes
from peers import Cluster
from session import Session
from tables import WITH_TOKENS

warnings.filterwarnings("ignore", "Api key is used with an insecure connection")
with Cluster(WITH_TOKENS) as cluster:
    node = cluster.single().start()
    for name, scene in (twins.CASES | api_writes.CASES | tenants.CASES | definitions.CASES | view_writes.CASES).items():
        if os.environ.get("SCENES", "") in name:
            cluster.case(name, scene, node, Session(node))
tap.finish()
