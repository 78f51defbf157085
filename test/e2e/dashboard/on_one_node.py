# on_one_node.py: the walk through the dashboard of a single node without keys.

import data_scenes as data
import document_scenes as documents
import node_scenes as operating
import samples
import search_scenes as searching
import tap
from browser import FILES, Browser
from mock_server import MockServer
from peers import Cluster

with Cluster(FILES) as cluster, Browser() as browser:
    node = cluster.single({"inference.models.mock.url": MockServer(documents.embed).url}).start()
    browser.case("a newcomer creates, fills and deletes a collection", data.first_steps, node)
    browser.case("sample data is loaded, and searched by words", documents.sample_data, node)
    browser.case("chunks show their text, nested keys and settings", documents.chunks, node)
    browser.case("chunks are backed up and restored", documents.backup, node)
    samples.load_all(node)
    for name, scene in {
        "the keyboard finds a collection": data.keyboard,
        "clicks make filters, and pages turn": data.filters,
        "editing keeps every digit, and deleting asks first": data.editing,
        "markup stays text, and 1 MB is drawn in parts": data.odd_payloads,
        "10,000 collections, listed by a stand-in below a prefix": data.many_collections,
        "a search is compared with the exact one, and explained": searching.similar,
        "curl, Python and SQL give the points on the screen": searching.code_runs,
        "strict mode's limits are kept or explained": searching.strict_mode,
        "indexes show their health and recall": searching.indexes,
        "an index build is followed to its end": searching.index_build,
        "the map places, colours and opens points": searching.point_map,
        "a snapshot is made, saved, recovered and uploaded": data.snapshots,
        "the console completes, sends and remembers": operating.console,
        "the node shows its load, and an issue is fixed by a click": operating.health,
        "the write lock is shown and lifted": operating.write_lock,
        "nothing jumps while a screen loads": operating.steadiness,
        "an idle or hidden tab asks nothing": operating.rest,
        "a stopped server is named, and the page recovers": operating.server_gone,
    }.items():
        browser.case(name, scene, node)
    tap.case("the console knows all routes", operating.console_knows_all_routes)
tap.finish()
