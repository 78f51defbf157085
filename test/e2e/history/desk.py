# desk.py: sends the requests of the careless operator and its clients, and keeps a journal of them.

import http.client
import json
import threading
from collections import Counter
from datetime import UTC, datetime
from typing import Any, NamedTuple

DONE, REFUSED, UNKNOWN = "done", "refused", "unknown"  # the last may take effect at any later time, or never
OUTCOMES = {200: DONE} | dict.fromkeys((400, 403, 404, 409, 422, 429), REFUSED)
OUTCOMES |= dict.fromkeys((408, 500, 503, 507), UNKNOWN)
BRIEFLY, AT_LENGTH = 2, 20  # seconds; the latter is for requests that weaken the checks if they fail


class Reply(NamedTuple):
    outcome: str
    result: Any  # or the error


class Desk:
    """Threads share it. `troubled` has the peers that a fault has struck, and `findings` the broken promises."""

    def __init__(self, peers, journal):
        self.peers, self.troubled = peers, set()
        self.findings, self.counts = [], Counter()
        self._journal, self._lock = journal, threading.Lock()

    def note(self, text):
        with self._lock:
            print(datetime.now(UTC).strftime("%T.%f")[:-3], text, file=self._journal, flush=True)

    def report(self, finding):
        self.findings.append(finding)
        self.note(f"FINDING: {finding}")

    def count(self, what):
        with self._lock:
            self.counts[what] += 1

    def running(self):
        return [peer for peer in self.peers if peer.is_running]

    def any_peer(self, numbers):
        """Mostly one that can carry a request out."""
        avoided = self.troubled if numbers.random() < 0.85 else ()
        return min(numbers.sample(self.peers, len(self.peers)), key=lambda peer: (not peer.is_running, peer in avoided))

    def any_id(self, numbers):
        """Of a peer that is alive, dead or removed, or that never existed."""
        weights = [20 if peer in self.troubled else 10 for peer in self.peers]
        return numbers.choices([peer.id for peer in self.peers] + [404], [*weights, 1])[0]

    def patience(self, peer):
        return BRIEFLY if peer in self.troubled or len(self.troubled) > 1 else AT_LENGTH

    def send(self, peer, method, path, body=None, seconds=BRIEFLY):
        target = f"{path}{'&' if '?' in path else '?'}timeout={seconds}"
        try:
            answer = peer.request(method, target, body, seconds=seconds + 1)
        except ConnectionRefusedError as error:
            reply = Reply(REFUSED, repr(error))
        except (OSError, http.client.HTTPException) as error:
            reply = Reply(UNKNOWN, repr(error))
        else:
            assert answer.status in OUTCOMES, f"{peer}> {method} {path} {body}: {answer}"
            result = answer.body.get("result") if answer.status == 200 else f"{answer.status} {answer.error}"
            reply = Reply(OUTCOMES[answer.status], result)
        self.note(f"{peer}> {method} {path} {json.dumps(body)} -> {reply.outcome}: {reply.result}")
        return reply

    def demand(self, peer, method, path, body=None):
        """Returns the result of a request that must succeed."""
        reply = self.send(peer, method, path, body, AT_LENGTH)
        assert reply.outcome == DONE, f"{peer}> {method} {path}: {reply.result}"
        return reply.result
