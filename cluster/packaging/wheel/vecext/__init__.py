"""Runs vecextd and its PostgreSQL from Python.

with vecext.start("./data") as db:
    db.load("faq.csv", embed="answer")
    hits = db.search("faq", "how do I get my money back")
    client = QdrantClient(url=db.url)
    sql = psycopg.connect(db.dsn)
"""

from ._errors import InputError, ModelError
from ._hit import Hit
from ._server import Server, start
from ._storage import StartError

__all__ = ["Hit", "InputError", "ModelError", "Server", "StartError", "start"]
