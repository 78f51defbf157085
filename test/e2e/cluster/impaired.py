# impaired.py: shards go on while a peer runs but cannot do all of its work.

import contextlib
import signal
import time
from concurrent.futures import ThreadPoolExecutor, as_completed

import pytest
import tap
from failover import is_completed, new_shard
from peers import open_transaction, send_signal, wait_for_agreement, wait_until

REPLICA_TIMEOUT = 5  # seconds
PATIENCE = 10 * REPLICA_TIMEOUT
SETTINGS = {"cluster.replica_timeout_ms": 1000 * REPLICA_TIMEOUT}


@pytest.fixture
def shard(request, peers, final_steps):
    return new_shard(request, peers, final_steps)


def test_updates_without_a_new_vector_do_not_wait_for_a_follower_that_cannot_add_it(shard):
    leader, follower, other = shard.roles()
    shard.check_indexes()  # an index build would wait for the transaction
    with open_transaction(follower, f"SELECT count(*) FROM {shard.table()}"):
        leader.request("PUT", f"{shard.path}/vectors/w?timeout=2", {"dense": {"size": 3, "distance": "Dot"}})
        wait_until(lambda: "w" in leader.get(shard.path)["config"]["params"]["vectors"], "the leader's new column")
        shard.write(other, [1], "second")
        tap.same(shard.row(follower, 1), "second", "the follower's row")


def test_a_leader_that_cannot_learn_of_a_change_is_replaced(shard):
    leader, follower, other = shard.roles()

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


def test_a_leader_stays_while_its_postgresql_takes_no_new_connections(shard):
    leader, *_ = shard.roles()
    postmaster = [leader.postgres_pid()]
    shard.check_values(leader)
    send_signal(postmaster, signal.SIGSTOP)
    try:
        time.sleep(REPLICA_TIMEOUT + 3)  # nothing must happen, so there is no state to wait for
    finally:
        send_signal(postmaster, signal.SIGCONT)
    tap.same(shard.events()["takeovers"], 0, "takeovers")


@contextlib.contextmanager
def frozen_postgresql(peer):
    """Yields a function that starts a call in the background."""
    with ThreadPoolExecutor(40) as pool:
        peer.freeze(peer.postgres_pid())
        try:
            yield pool.submit
        finally:
            peer.thaw()


def start_reads(start, shard, peer):
    """Starts more reads than the peer has connections."""
    return [start(shard.check_values, peer, consistency) for consistency in [1, "majority", "all"] * 10]


def test_a_leader_whose_postgresql_freezes_is_replaced(shard):
    leader, follower, _ = shard.roles()

    def mark(peer, point):
        """Keeps the point's value, so each read has one right answer."""
        answer = shard.attempt(peer, [point], "first", padding="marked")
        assert is_completed(answer), answer

    with frozen_postgresql(leader) as start:
        updates = as_completed([start(mark, leader, i) for i in range(4)], PATIENCE)
        for call in [*start_reads(start, shard, leader), start(mark, follower, 4)]:
            call.result(PATIENCE)
        for _ in range(3):  # the fourth may be inside PostgreSQL
            next(updates).result()
        shard.write(follower, [5], "second")
    next(updates).result()
    tap.same([shard.row(follower, i, "payload->>'padding'") for i in range(5)], ["marked"] * 5, "the updated rows")


@pytest.mark.long
def test_reads_leave_a_follower_whose_postgresql_freezes(shard):
    _, follower, _ = shard.roles()
    with frozen_postgresql(follower) as start:
        for read in start_reads(start, shard, follower):
            read.result(PATIENCE)


@pytest.mark.long
def test_a_read_waits_for_a_frozen_postgresql_if_no_other_replica_is_active(shard):
    leader, *followers = shard.roles()
    with contextlib.ExitStack() as stack:
        for follower in followers:
            stack.enter_context(frozen_postgresql(follower))
        shard.write(leader, [1], "second")
        shard.check_values(leader)
        with frozen_postgresql(leader) as start:
            read = start(shard.check_values, leader)
            time.sleep(REPLICA_TIMEOUT + 3)  # nothing must happen, so there is no state to wait for
            assert not read.done()
        read.result()


@pytest.mark.long
def test_updates_keep_their_order_through_a_long_wait(shard):
    leader, *_ = shard.roles()
    updates = []
    with ThreadPoolExecutor(5) as pool, open_transaction(leader, f"LOCK {shard.table()}"):
        for i in range(5):
            updates.append(pool.submit(shard.attempt, leader, [i], "second"))
            time.sleep(0.7)  # no state shows that an update has joined the line
    numbers = [update.result().body["result"]["operation_id"] for update in updates]
    tap.same(numbers, sorted(numbers), "the numbers of the operations")


def test_deletions_work_while_a_needed_follower_is_over_its_quota(shard):
    leader, follower, other = shard.roles()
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
