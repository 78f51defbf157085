"""Stores two points with the installed wheel, and prints the id of the nearest. It needs only the standard library.

usage: first_answer.py [FOLDER]
"""

import json
import sys
import urllib.request

OPENER = urllib.request.build_opener(urllib.request.ProxyHandler({}))


def call(url, method, path, body=None, key=None):
    headers = {"Content-Type": "application/json", **({"api-key": key} if key else {})}
    request = urllib.request.Request(url + path, body and json.dumps(body).encode(), headers, method=method)
    with OPENER.open(request, timeout=120) as response:
        return json.load(response)["result"]


def upsert(url, *ids):
    points = [{"id": each, "vector": [1, each]} for each in ids]
    call(url, "PUT", "/collections/c/points?wait=true", {"points": points})


def nearest(url):
    return call(url, "POST", "/collections/c/points/query", {"query": [1, 2], "limit": 1})["points"][0]["id"]


def first_answer(url):
    call(url, "PUT", "/collections/c", {"vectors": {"size": 2, "distance": "Euclid"}})
    upsert(url, 1, 2)
    return nearest(url)


if __name__ == "__main__":
    import vecext

    with vecext.start(*sys.argv[1:]) as db:
        print(first_answer(db.url))
