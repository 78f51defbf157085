"""The guest of a node's soak: it follows a source that is written and migrated, and embeds its texts."""

import threading

from guests import Guest
from lives import ROWS, START, compare, migrate, write
from managed import POSTS, catch_up
from models import DIMENSIONS, embed, require_current
from session import Session


class FollowedSource(Guest):
    """A resync waits for a minute without migrations, so they are seldom."""

    promise, pause = "the node equals its source, and its vectors follow their texts", 90

    def __init__(self, peers, seed, source, service):
        super().__init__(peers, seed)
        self._source, self._service, self._story = source, service, [seed]
        source.app()(f"{POSTS}; {START}")
        # The writer replaces its keys within seconds, and a resync refuses to delete most of a table.
        source.app()(f"INSERT INTO posts (id, body) SELECT n, 'kept' FROM generate_series({ROWS}, {2 * ROWS}) n")
        source.admin()("ALTER PUBLICATION search ADD TABLES IN SCHEMA whole")
        catch_up(self.host)
        sql = Session(self.host)
        sql(
            f"ALTER TABLE posts ADD embedding vector({DIMENSIONS}); CREATE INDEX posts_v ON posts USING hnsw (v vector_l2_ops)"
        )
        embed(sql, "posts")

    def __enter__(self):
        super().__enter__()
        arguments = self._source, self.numbers, self.stopping, threading.Lock()
        self._writer = threading.Thread(target=write, args=arguments)
        self._writer.start()
        return self

    def __exit__(self, *_):
        super().__exit__()
        self._writer.join()

    def play(self):
        self._story.append(migrate(self._source, self.numbers))
        self._service.take_calls()  # the mock would keep them all

    def check(self):
        super().check()
        compare(self._source, self.host, self._story)
        require_current(Session(self.host), "posts")
