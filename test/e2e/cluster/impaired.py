# impaired.py: shards go on while a peer runs but cannot do all of its work.

import signal
import time

import tap
from failover import play
from peers import Cluster, open_transaction, send_signal, wait_for_agreement, wait_until

REPLICA_TIMEOUT = 5  # seconds


def follower_cannot_add_column(shard, leader, follower, other):
    shard.check_indexes()  # an index build would wait for the transaction
    with open_transaction(follower, f"SELECT count(*) FROM {shard.table()}"):
        leader.request("PUT", f"{shard.path}/vectors/w?timeout=2", {"dense": {"size": 3, "distance": "Dot"}})
        wait_until(lambda: "w" in leader.get(shard.path)["config"]["params"]["vectors"], "the leader's new column")
        shard.write(other, [1], "second")
        tap.same(shard.row(follower, 1), "second", "the follower's row")


def leader_lacks_etcd(shard, leader, follower, other):
    def has_changed():
        follower.request("PATCH", f"{shard.path}?timeout=2", {"params": {"write_consistency_factor": 2}})
        return follower.get(shard.path)["config"]["params"]["write_consistency_factor"] == 2

    leader.freeze(leader.etcd_pid())
    try:
        wait_until(has_changed)
        shard.write(follower, [1], "second")
        shard.check_values(other, "all")
    finally:
        leader.thaw()


def postgres_takes_no_connections(shard, leader, *_):
    postmaster = [leader.postgres_pid()]
    shard.check_values(leader)
    send_signal(postmaster, signal.SIGSTOP)
    try:
        time.sleep(REPLICA_TIMEOUT + 3)  # nothing must happen, so there is no state to wait for
    finally:
        send_signal(postmaster, signal.SIGCONT)
    tap.same(shard.events()["takeovers"], 0, "takeovers")


def postgres_freezes(shard, leader, follower, _):
    leader.freeze(leader.postgres_pid())
    try:
        shard.write(follower, [1], "second")
    finally:
        leader.thaw()


def needed_follower_is_over_quota(shard, leader, follower, other):
    leader.patch(f"{shard.path}?timeout=60", {"params": {"write_consistency_factor": 3}})
    follower.settings |= {"storage.quotas.enabled": True, "storage.quotas.max_disk_usage_percent": 1}
    follower.restart()
    wait_for_agreement(shard.peers)
    wait_until(lambda: shard.attempt(other, [1], "before the leader knows").status == 507, "a refusal", seconds=30)
    assert f"peer {follower.id}: Disk usage" in shard.attempt(other, [2], "refused").error
    shard.remove(other, [1])
    shard.check_values(follower, "all")
    leader.put("/quotas", {"enabled": False})
    wait_until(lambda: not follower.get("/quotas")["config"]["enabled"], "the end of the quota")
    shard.write(other, [3], "second")


SCENES = {
    "updates without a new vector do not wait for a follower that cannot add it": follower_cannot_add_column,
    "a leader that cannot learn of a change is replaced": leader_lacks_etcd,
    "a leader stays while its PostgreSQL takes no new connections": postgres_takes_no_connections,
    "a leader whose PostgreSQL freezes is replaced": postgres_freezes,
    "deletions work while a needed follower is over its quota": needed_follower_is_over_quota,
}


def main():
    with Cluster({"cluster.replica_timeout_ms": 1000 * REPLICA_TIMEOUT}) as cluster:
        peers = cluster.start(3)
        for name, scene in SCENES.items():
            cluster.case(name, play, scene, peers)
    tap.finish()


if __name__ == "__main__":
    main()
