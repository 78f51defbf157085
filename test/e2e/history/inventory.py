# inventory.py: the points that a collection must have and may have, given the answers so far.
#
# Each point is added once. The requests for a collection follow one another, so this needs no search
# for an order. Only a request that failed may still take effect later.


class Inventory:
    def __init__(self):
        self.required = set()
        self.is_void = False  # its only copy was destroyed, so nothing is promised
        self._present = set()
        self._may_come, self._may_go = set(), set()  # at any time, through requests that failed
        self._may_reset = False

    @property
    def allowed(self):
        return self._present | self._may_come

    def add(self, points):
        """They were acknowledged, or read."""
        self._present |= points
        if not self._may_reset:
            self.required |= points - self._may_go

    def maybe_add(self, points):
        self._may_come |= points

    def erase(self, points):
        self.required -= points
        self._present -= points

    def maybe_erase(self, points):
        self.required -= points
        self._may_go |= points

    def reset(self, kept=frozenset(), possible=frozenset()):
        """A deletion or a restore. Only `kept` are sure to survive it, and only `possible` can be there after it."""
        self.required &= kept
        self._present = set(possible)

    def maybe_reset(self, kept=frozenset(), possible=frozenset()):
        self.required &= kept
        self._may_come |= possible
        self._may_reset = True

    def objection(self, points):
        """What is wrong with a linearizable read of all points, or None."""
        lost, extra = self.required - points, points - self.allowed
        if self.is_void or not (lost or extra):
            return None
        return f"lacks the points {sorted(lost)}, and has the deleted or foreign points {sorted(extra)}"


# Each follows an acknowledged point 1, and ends with a read.
LEGAL = (
    "read 1",
    "maybe_add 2; read 1",
    "maybe_add 2; reset; read 2",
    "maybe_erase 1; read 1",
    "maybe_erase 1; add 1; read",
    "maybe_reset; add 2; read",
    "maybe_reset; read 1",
)
ILLEGAL = (
    "read",
    "read 1 2",
    "erase 1; read 1",
    "reset; read 1",
    "reset; add 2; read",
    "maybe_reset 1; read",
    "maybe_reset; reset; read 1",
    "maybe_add 2; add 2; read 1",
)


def check_examples():
    for script in LEGAL + ILLEGAL:
        inventory = Inventory()
        *changes, (_, *seen) = map(str.split, f"add 1; {script}".split(";"))
        for name, *points in changes:
            getattr(inventory, name)(set(points))
        assert bool(inventory.objection(set(seen))) == (script in ILLEGAL), script
