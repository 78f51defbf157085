# lived_in.py: the scenes of other suites, in databases that also hold the application of shop.py.
# Restarts, backups, dumps, moves, healing and an upgrade must leave it whole.
#
# usage: lived_in.py [VECEXTD STAGE_BIN]    with an older build, only the upgrade from it
#
# After each scene, the application must equal its model. SEED fixes the order of the scenes and the application's
# writes. SCENES=PATTERN selects scenes by name. Those of transfers and backups also need "all peers restart".

import os
import random
import re
import runpy
import sys
import time
from functools import partial
from pathlib import Path

import backups
import healing
import lived_in_node
import tap
from application import Application
from peers import Cluster, wait_for_agreement, wait_until
from shop import SETTINGS, Shop, shards_of, subscribing_server
from tap import same
from upgrade import Build, roll

SEED = int(os.environ.get("SEED", "1"))
# backups.py has imported another module of that name.
TRANSFERS = runpy.run_path(str(Path(__file__).with_name("transfers.py")))
SHORT_TRANSFERS = "snapshot moves a shard during throttled"
LONG_TRANSFERS = "throttled|copied anew|are dropped|chain|aborted|when its (target|source) is killed|is deleted"


def others_names(peer, all_names=backups.names):
    """The scenes neither expect the shop's collections nor delete them."""
    return [name for name in all_names(peer) if name not in ("goods", "regions", "orders")]


def named(functions, *arguments):
    return {tap.name_of(function): partial(function, *arguments) for function in functions}


def transfer_scenes(peers):
    move, *others = (case for name, case in TRANSFERS.items() if name.startswith("test_"))
    return {
        f"{method} moves a shard during throttled updates": partial(move, method, "throttled", peers)
        for method in TRANSFERS["METHODS"]
    } | named(others, peers)


def play(scenes, *shops, is_story=False):
    """The scenes of a story keep their order and their collections. A failure ends the run."""

    def play_one(scene):
        for shop in shops:
            if not is_story:
                backups.clear(shop.nodes[0])
                backups.delete_stored(shop.nodes)
            shop.work()
        scene()
        for shop in shops:
            shop.work()
            shop.check()

    for name in scenes if is_story else random.Random(SEED).sample(list(scenes), len(scenes)):
        if tap.is_selected(name):
            began = time.monotonic()
            if not shops[0].nodes[0].cluster.case(f"seed {SEED}: {name}", play_one, scenes[name]):
                tap.finish()
            print(f"# {time.monotonic() - began:.1f} s", flush=True)


def a_backup_brings_back_a_collection_with_its_settings(shop):
    def replicas():
        return sorted((shard["key"], sorted(shard["replicas"].items())) for shard in shards_of(first, "regions"))

    first, *_, last = shop.nodes
    before, data = replicas(), backups.back_up(first)
    with shop.lost("regions"):
        backups.restore(last, data)
    same(replicas(), before)


def all_peers_restart(peers):
    for peer in peers:
        peer.stop()
    for peer in [peer.launch() for peer in peers]:
        same(peer.wait_ready().psql(lived_in_node.WITHOUT_IDENTITY), "")
    wait_for_agreement(peers)
    states = "SELECT DISTINCT state FROM qdrant_cluster.replicas"
    wait_until(lambda: all(peer.psql(states) == "Active" for peer in peers), "active replicas")


def each_peer_restarts_while_clients_work(peers):
    roll(Application(peers, shard_number=2), peers, Build(peers[0].program, os.environ["STAGE_BIN"]))


def run_scenes(cluster, server):
    single = cluster.single(name="single").start()
    alone = Shop([single], server, SEED).open()
    play(named(lived_in_node.SCENES, single, alone), alone)

    cluster.settings |= healing.SETTINGS | {"cluster.zone": "a"}
    story = healing.Story(cluster)
    peers, shop = story.peers, Shop(story.peers, server, SEED).open()
    scenes = {name: partial(case, story) for name, case in healing.CASES.items() if case is not healing.Story.alarm}
    play(scenes, shop, is_story=True)
    for peer in peers:  # the other scenes expect no automatic moves and no zones
        peer.settings |= dict.fromkeys([*healing.SETTINGS, "cluster.zone"])
    play(named([all_peers_restart], peers), shop)

    is_long = tap.in_long_run("a rolling restart, and more transfers and backups")
    chosen = LONG_TRANSFERS if is_long else SHORT_TRANSFERS
    scenes = {name: scene for name, scene in transfer_scenes(peers).items() if re.search(chosen, name)}
    play(scenes | named([a_backup_brings_back_a_collection_with_its_settings], shop), shop)
    if is_long:
        in_place = named([backups.test_psql_restores_points_keys_and_aliases_in_place], peers, single)
        among_peers = [
            backups.test_backups_of_all_peers_take_turns,
            backups.test_a_restore_excludes_backups_and_other_restores,
        ]
        to_one_node = [
            backups.test_a_backup_moves_between_three_peers_and_one_node,
            backups.test_a_change_meanwhile_starts_the_backup_again,
            backups.test_a_dead_peer_leaves_nothing_and_is_replaced,
        ]
        play(named([each_peer_restarts_while_clients_work], peers), shop)
        play(in_place | named(among_peers, peers), shop, alone)
        shop.drop("regions")  # a single node cannot restore shard keys
        play(named(to_one_node, peers, single), shop, alone)


def run_upgrade(cluster, server, old):
    single = cluster.single(name="single")
    new, first = Build(single.program, os.environ["STAGE_BIN"]), old.install(cluster.peer()).start()
    alone = Shop([old.install(single).start()], server, SEED).open()
    play({"a single node is upgraded": lambda: new.install(single.stop()).start()}, alone)
    peers = [first, *(old.install(cluster.peer(bootstrap=first)).start() for _ in range(2))]
    wait_for_agreement(peers)
    shop = Shop(peers, server, SEED).open()
    # No client deletes collections meanwhile, because 0.3.0 cannot do that under a publication.
    play({f"{peer} is upgraded": lambda peer=peer: new.install(peer.stop()).start() for peer in peers}, shop)
    play(named([each_peer_restarts_while_clients_work], peers), shop)


def main():
    backups.names = others_names
    with Cluster(SETTINGS) as cluster, subscribing_server(cluster) as server:
        if sys.argv[1:]:
            run_upgrade(cluster, server, Build(*sys.argv[1:]))
        else:
            run_scenes(cluster, server)
    tap.finish()


if __name__ == "__main__":
    main()
