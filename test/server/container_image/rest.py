# rest.py: the few requests that show that a container of vecextd serves and keeps a point.

import json

from containers import output_of
from tap import same

KEY = "a-secret"


def curl(url, *flags):
    return output_of("curl", "-sS", *flags, url)


def call(url, method, path, body=None):
    flags = ["--fail-with-body", "-X", method, "-H", f"api-key: {KEY}", *(["--json", json.dumps(body)] if body else [])]
    return json.loads(curl(url + path, *flags))["result"]


def fill(url, **settings):
    call(url, "PUT", "/collections/c", {"vectors": {"size": 2, "distance": "Dot"}} | settings)
    call(url, "PUT", "/collections/c/points?wait=true", {"points": [{"id": 1, "vector": [1, 2]}]})


def check_filled(url):
    same(call(url, "GET", "/collections/c/points/1")["vector"], [1, 2])


def check_locked(url, *flags):
    same(curl(f"{url}/collections", "-o", "/dev/null", "-w", "%{http_code}", *flags), "401")
