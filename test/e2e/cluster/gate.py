# gate.py: holds a transfer or a relay still, while clients go on.
#
# A table lock cannot do that: the target's table does not exist yet, and clients need the source's.
# So each table of a shard gets a trigger. While the shard's gate is closed, the trigger sleeps
# before it writes a row whose payload has the key "gate". A closed gate survives a restart.

import contextlib
from concurrent.futures import ThreadPoolExecutor

from peers import wait_until

# Each bit of the sequence closes one shard's gate. Running transactions see a sequence change.
INSTALL = r"""
    CREATE SCHEMA gate;
    CREATE SEQUENCE gate.closed MINVALUE 0;
    CREATE FUNCTION gate.pass() RETURNS trigger LANGUAGE plpgsql AS $$
    BEGIN
        WHILE (SELECT last_value FROM gate.closed) >> substring(TG_TABLE_NAME FROM '_s(\d+)')::int & 1 = 1 LOOP
            PERFORM pg_sleep(0.02);
        END LOOP;
        RETURN NEW;
    END $$;
    CREATE FUNCTION gate.add() RETURNS event_trigger LANGUAGE plpgsql AS $$
    DECLARE
        name text;
    BEGIN
        FOR name IN SELECT object_identity FROM pg_event_trigger_ddl_commands()
            WHERE object_type = 'table' AND object_identity ~ '_s\d+$' LOOP
            EXECUTE format('CREATE OR REPLACE TRIGGER gate BEFORE INSERT OR UPDATE ON %s FOR EACH ROW
                WHEN (NEW.payload ? ''gate'') EXECUTE FUNCTION gate.pass()', name);
        END LOOP;
    END $$;
    CREATE EVENT TRIGGER gate ON ddl_command_end WHEN TAG IN ('CREATE TABLE') EXECUTE FUNCTION gate.add()"""


def install(*peers):
    """Only tables that are created later get a gate."""
    for peer in peers:
        peer.psql(INSTALL)


@contextlib.contextmanager
def closed(peers, shards):
    for peer in peers:
        _set(peer, sum(1 << shard for shard in shards))
    try:
        yield
    finally:
        release(*peers)


@contextlib.contextmanager
def after_builds(peer, statement):
    """Each build that is not concurrent ends with the statement, while it has the table's lock."""
    peer.psql(f"""
        CREATE FUNCTION gate.built() RETURNS event_trigger LANGUAGE plpgsql AS $$
        BEGIN
            IF current_query() ~ '^CREATE INDEX c' THEN {statement}; END IF;
        END $$;
        CREATE EVENT TRIGGER built ON ddl_command_end WHEN TAG IN ('CREATE INDEX') EXECUTE FUNCTION gate.built()""")
    yield
    peer.psql("DROP FUNCTION gate.built CASCADE")


@contextlib.contextmanager
def closed_for_builds(peer):
    """Holds the index builds of transfers. It uses the gate of a shard that does not exist."""
    wait = "WHILE (SELECT last_value FROM gate.closed) > 0 LOOP PERFORM pg_sleep(0.02); END LOOP"
    with after_builds(peer, wait), closed([peer], [9]):
        yield


def release(*peers):
    """Opens all gates of those peers that run."""
    for peer in peers:
        if peer.is_running:
            _set(peer, 0)


def open_during(call, is_accepted, *peers):
    """Returns the result of a request that waits for held statements. The gates open once it is accepted."""
    with ThreadPoolExecutor() as pool:
        result = pool.submit(call)
        try:
            wait_until(is_accepted, "the request to be accepted")
        finally:
            release(*peers)
            answer = result.result()
    return answer


def _set(peer, bits):
    wait_until(lambda: peer.psql(f"SELECT txid_current(), setval('gate.closed', {bits})"))  # an id makes it durable


def wait_for_row(*peers):
    """Returns one of the peers at whose gate a row waits."""
    sleeping = "SELECT pid FROM pg_stat_activity WHERE wait_event = 'PgSleep'"
    return wait_until(lambda: next((peer for peer in peers if peer.psql(sleeping)), None), "a row at the gate")
