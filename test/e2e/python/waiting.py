# waiting.py: the polling loop of the Python tests.

import os
import time

PATIENCE = int(os.environ.get("PATIENCE", "120"))  # seconds; tests wait for states, and the machine may be busy


def wait_until(condition, what="", seconds=PATIENCE, tolerated=()):
    """Returns the first true value of condition(). The tolerated exceptions count as false."""
    deadline, pause = time.monotonic() + seconds, 0.02
    while True:
        try:
            if last := condition():
                return last
        except tolerated as error:
            last = error
        assert time.monotonic() < deadline, f"waited {seconds} s for {what or condition.__name__}; last: {last!r}"
        time.sleep(pause)
        pause = min(pause * 1.5, 0.2)
