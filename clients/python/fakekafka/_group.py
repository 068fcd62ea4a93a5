"""Waits for a consumer group, asserts on it and controls its members."""

from collections import Counter
from collections.abc import Iterable, Mapping
from contextlib import AbstractContextManager, ExitStack, suppress
from functools import partial
from typing import Any, Literal

from fakekafka import _guards
from fakekafka._aio import AsyncGroup
from fakekafka._api import API
from fakekafka._fault import Fault
from fakekafka._values import Seconds, segment, wait_limit

__tracebackhide__ = True

type Step = Literal[
    "Join", "JoinBarrier", "Sync", "Assign", "RevokeAck", "Commit", "Beat", "Leave"
]


class Member:
    """A member of a group. Group.member returns it."""

    def __init__(self, api: API, group_path: str, name: str) -> None:
        self.name = name
        self._api = api
        self._path = f"{group_path}/members/{segment(name)}"

    def __repr__(self) -> str:
        return f"Member({self.name!r})"

    def pause(self) -> AbstractContextManager[object]:
        """Stop responding to the member's client, as if its process hung.

        The pause begins at once. If the result is used in a with statement, the pause
        ends with the block, unless it has ended already.
        """
        self._api.call("POST", self._path + "/pause")
        block = ExitStack()
        block.callback(self._end_pause)
        return block

    def _end_pause(self) -> None:
        try:
            self.resume()
        except AssertionError:  # it has ended, for example with its instance's restart
            self._api.effects.remember("POST", self._path + "/resume", None, None)

    def resume(self) -> None:
        """End the pause, even if the member has expired."""
        self._api.call("POST", self._path + "/resume")

    def evict(self) -> None:
        """Remove the member, as its session timeout would. A running client rejoins."""
        self._api.call("POST", self._path + "/evict")

    def fence(self) -> None:
        """Make the member's next request fail, as if another process had replaced it.

        A dynamic member rejoins. A static member gets FENCED_INSTANCE_ID.
        """
        self._api.call("POST", self._path + "/fence")


class Group:
    """A consumer group, which need not exist yet. Broker.group returns it.

    A wait without a timeout fails after 10 seconds, but continues for up to 60 while the
    next assignment is pending or a rebalance waits for a live client.
    """

    def __init__(self, api: API, name: str, only: str | None = None) -> None:
        self.name = name
        self._api = api
        self._only = only
        self._path = "groups/" + segment(name)

    def __repr__(self) -> str:
        return f"Group({self.name!r})"

    @property
    def aio(self) -> AsyncGroup:
        """The awaitable forms of the methods, which do not block an event loop."""
        return AsyncGroup(self)

    def member(self, name: str) -> Member:
        """Return the member with this client ID, group.instance.id or member ID.

        The name of an Instance stands for all of its members.
        """
        return Member(self._api, self._path, name)

    def only(self, *topics: str) -> Group:
        """Return the group with lag, fetching and delivery checks of only these topics.

        The limit also applies to wait_balanced.
        """
        return Group(self._api, self.name, _topic_list("only", topics))

    def assignment(self) -> dict[str, dict[str, list[int]]]:
        """Return each member's partitions by topic.

        The key is the member's client ID, or its member ID if members share a client ID
        or an instance.
        """
        members = self._describe().get("members", [])
        uses = Counter(m["client_id"] for m in members)
        return {
            m["client_id"] if uses[m["client_id"]] == 1 else m["id"]: m["owned"]
            for m in members
        }

    def committed(self, topic: str, partition: int) -> int | None:
        """Return the committed offset, or None if there is none.

        A share group commits no offsets, so its result is the partition's start offset.
        """
        path = self._path + "/committed"
        response = self._api.call("GET", path, topic=topic, partition=partition)
        offset: int | None = response["offset"]
        if offset is not None:
            return offset
        group = self._describe()
        if group.get("protocol") != "share":
            return None
        starts = {
            (o["topic"], o["partition"]): o["committed"] for o in group["offsets"]
        }
        return starts.get((topic, partition))

    def _describe(self) -> dict[str, Any]:
        """Return the group's state, which is empty if the group does not exist."""
        with suppress(LookupError):
            return dict(self._api.call("GET", self._path))
        return {}

    def lockstep(self) -> None:
        """Let members join only when wait_stable asks for them, until the test ends."""
        self._api.call("POST", self._path + "/lockstep")

    def expect_members(self, members: int) -> None:
        """Delay the next assignment until the group has this many members.

        In lockstep it admits them as wait_stable does, but returns at once. Call it
        before a start method that returns only after the join, such as aiokafka's.
        If the members do not arrive, the expectation ends with the test.
        """
        path = self._path + "/expect-members"
        send = partial(self._api.call, "POST", path, {"members": members})
        _guards.post(self._api, path, send)

    def admit(self, *names: str) -> None:
        """In lockstep, name the instances or client IDs that enter next."""
        self._api.call("POST", self._path + "/admit", {"names": names})

    def rebalance(self) -> None:
        """Start a rebalance."""
        self._api.call("POST", self._path + "/rebalance")

    def move_coordinator(self, broker: int) -> None:
        """Make a running broker the coordinator. It does nothing if it already is.

        Members find the new coordinator and keep their partitions. With one broker, use
        reload_coordinator.
        """
        self._api.call("POST", self._path + "/coordinator", {"broker": broker})

    def reload_coordinator(self) -> None:
        """Make the coordinator reload its state, as after a restart.

        Waiting requests get NOT_COORDINATOR. Members keep their partitions.
        """
        self._api.call("POST", self._path + "/reload-coordinator")

    def hold(self, step: Step) -> Fault:
        """Block the group at a step until the hold is removed."""
        return Fault(self._api, {"group": self.name, "step": step, "action": "hold"})

    def wait_stable(self, members: int, *, timeout: Seconds | None = None) -> None:
        """Wait until this many members have their final assignments."""
        self._wait("stable", timeout, members=members)

    def wait_fetching(self, *, timeout: Seconds | None = None) -> None:
        """Wait until every partition has an owner that fetches it."""
        self._wait("fetching", timeout)

    def wait_lag(self, at_most: int = 0, *, timeout: Seconds | None = None) -> None:
        """Wait until at most this many records are uncommitted."""
        self._wait("lag", timeout, max=at_most)

    def wait_committed(
        self, topic: str, partition: int, offset: int, *, timeout: Seconds | None = None
    ) -> None:
        """Wait until the committed offset is at least offset."""
        self._wait(
            "committed", timeout, topic=topic, partition=partition, offset=offset
        )

    def wait_assignment(
        self,
        assignment: Mapping[str, Mapping[str, Iterable[int]]],
        *,
        timeout: Seconds | None = None,
    ) -> None:
        """Wait until the group has exactly these members with these partitions."""
        wanted = {
            member: {topic: list(partitions) for topic, partitions in topics.items()}
            for member, topics in assignment.items()
        }
        self._wait("assignment", timeout, {"assignment": wanted})

    def wait_owner(
        self, topic: str, partition: int, member: str, *, timeout: Seconds | None = None
    ) -> None:
        """Wait until the member or instance with this name owns a partition."""
        self._wait("owner", timeout, topic=topic, partition=partition, member=member)

    def wait_balanced(self, *topics: str, timeout: Seconds | None = None) -> None:
        """Wait until the group is stable and each of these topics is spread evenly.

        Without topics, the partitions of all topics count together, as in
        assert_balanced. In lockstep, it admits no client.
        """
        named = _topic_list("wait_balanced", topics) if topics else None
        self._wait("balanced", timeout, topics=named)

    def mark_handled(self, topic: str, partition: int, offset: int) -> None:
        """Report that the application has finished a record, for assert_handled."""
        body = {"topic": topic, "partition": partition, "offset": offset}
        self._api.call("POST", self._path + "/handled", body)

    def assert_handled(self, *, once: bool = False) -> None:
        """Fail if a record was committed before mark_handled reported it.

        With once, also fail if it was reported twice.
        """
        self._check("handled-once" if once else "handled")

    def assert_nothing_skipped(self) -> None:
        """Fail if a member passed over records that the group never received."""
        self._check("nothing-skipped")

    def assert_safe_commits(self) -> None:
        """Fail if a commit could lose or repeat records."""
        self._check("safe-commits")

    def assert_no_double_owner(self) -> None:
        """Fail if a partition ever had two owners."""
        self._check("no-double-owner")

    def assert_balanced(self) -> None:
        """Fail if a partition could move to a subscriber that owns two fewer."""
        self._check("balanced")

    def assert_sticky(self) -> None:
        """Fail if the last rebalance moved more partitions than necessary."""
        self._check("sticky")

    def assert_left(self, name: str) -> None:
        """Fail unless the latest members of an instance or client have asked to leave.

        It fails if one of them has expired, was evicted or is still in the group.
        """
        self._check("left", member=name)

    def _wait(
        self, name: str, timeout: Seconds | None, body: object = None, **query: object
    ) -> None:
        method, path = "POST" if body else "GET", f"{self._path}/wait/{name}"
        limit = wait_limit(timeout)
        self._api.call(method, path, body, timeout=limit, only=self._only, **query)

    def _check(self, name: str, **query: object) -> None:
        self._api.call("GET", f"{self._path}/check/{name}", only=self._only, **query)


def _topic_list(method: str, topics: tuple[str, ...]) -> str:
    """Return topics as the value of a parameter."""
    if not topics or any(not topic or "," in topic for topic in topics):
        raise ValueError(f"{method} needs the names of topics, not {topics!r}")
    return ",".join(topics)
