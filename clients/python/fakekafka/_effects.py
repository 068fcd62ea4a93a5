"""Remembers what a test has done to the broker, so that its end can undo that."""

import json
from collections import Counter
from typing import Any, NamedTuple
from urllib.parse import unquote


class Undo(NamedTuple):
    """The request that ends an effect."""

    method: str
    path: str
    what: str
    """The effect, for messages."""
    members: int = 0
    """The argument of expect-members, or 0 for any other effect."""


class Effects:
    """The faults, controls of groups, stopped brokers and instances of one cluster."""

    def __init__(self) -> None:
        self.undo: list[Undo | None] = []
        """In order of creation. None keeps the position of one that has ended."""
        self.kept = 0
        """How many of the oldest belong to fixtures that outlive the test."""
        self.reported: Counter[str] = Counter()
        """The unused faults of earlier tests. The broker lists them until a reset."""
        self.unreported: list[str] = []
        """The unused faults that a reset has removed from the broker's list."""
        self.restarted: set[str] = set()
        """The paths that started stopped brokers at the end of the last test."""
        self.instance_addresses: dict[str, str] = {}
        """By port."""
        self.crashed: set[str] = set()
        """The names of the instances that have crashed and not started again."""

    def remember(self, method: str, path: str, body: bytes | None, result: Any) -> None:
        """Note a request that has succeeded."""
        parent, _, action = path.rpartition("/")
        subject = unquote(parent.rpartition("/")[2])
        # Other threads may add effects meanwhile, so the list changes in place.
        for i, undo in enumerate(self.undo):
            if undo and _ends(method, path, undo):
                self.undo[i] = None
        if method != "POST":
            return
        if parent == "instances":  # the name may equal one of the actions below
            for address in result["bootstrap"].split(","):
                self.instance_addresses[address.rpartition(":")[2]] = address
            self.crashed.discard(result["name"])
        elif action == "crash":
            self.crashed.add(subject)
        elif path == "faults":
            self._add("DELETE", f"faults/{result['id']}", f"the fault {result['rule']}")
        elif action == "lockstep":
            self._add("DELETE", path, f"lockstep of group {subject}")
        elif action == "expect-members" and body:
            # The body has one field, whose name the broker accepts in any case.
            *_, members = json.loads(body).values()
            self._add("DELETE", path, f"expect_members of group {subject}", members)
        elif action == "pause":
            self._add("POST", parent + "/resume", f"the pause of {subject}")
        elif action == "stop":
            self._add("POST", parent + "/start", f"the stop of broker {subject}")
            self.restarted.discard(parent + "/start")
        elif path == "reset":
            self.undo, self.kept = [], 0
            self.reported.clear()
            self.crashed.clear()

    def _add(self, method: str, path: str, what: str, members: int = 0) -> None:
        undo = Undo(method, path, what, members)
        if undo not in self.undo:  # otherwise a test could end a fixture's effect
            self.undo.append(undo)


def _ends(method: str, path: str, undo: Undo) -> bool:
    if path == "release":
        return not undo.path.endswith("/start")
    # A removed fault stays, because its fixture's end checks that it has acted.
    return (method, path) == undo[:2] and not path.startswith("faults/")
