"""Runs vecextd and its PostgreSQL from Python.

with vecext.start("./data") as db:
    client = QdrantClient(url=db.url)
    sql = psycopg.connect(db.dsn)
"""

from ._server import Server, start
from ._storage import StartError

__all__ = ["Server", "StartError", "start"]
