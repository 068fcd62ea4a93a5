"""Checks for the calls that could change a test's result unnoticed."""

import time
from collections import Counter
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import Any

from fakekafka import _loop
from fakekafka._api import API, FAST_FORWARD

__tracebackhide__ = True

# The broker waits much longer than this for a connected member that sends nothing. A
# shorter call has removed only members that were gone or blocked by the test.
_WAITED_SECONDS = 2


def post(api: API, path: str, send: Callable[[], Any]) -> Any:
    """Call send, which posts to path, with the checks that this path needs."""
    # The end of the test has started this broker, and now its fixture's teardown does.
    if path in api.effects.restarted:
        api.effects.restarted.remove(path)
        return None
    if path == "reset":
        _before_reset(api)
    elif path.endswith("/expect-members"):
        drop_ended_expectations(api)  # or the new one could pass for a fixture's
    elif path == FAST_FORWARD and _loop.blocks_tasks():
        with _keeping_healthy_members(api):
            return send()
    return send()


@contextmanager
def _keeping_healthy_members(api: API) -> Iterator[None]:
    """Fail a move of the clock if it has expired a member by blocking its event loop."""
    before, began = api.call("GET", "cluster"), time.monotonic()
    yield
    if time.monotonic() - began < _WAITED_SECONDS:
        return
    page = api.call("GET", "timeline", **{"from": before["event_count"]}, limit=10_000)
    removed = {e["client_id"] for e in page["events"] if e["kind"] == "expired"}
    if healthy := sorted(removed - set(before["paused_clients"]) - api.effects.crashed):
        raise RuntimeError(f"{_loop.advice()}; it has expired {', '.join(healthy)}")


def _before_reset(api: API) -> None:
    """Reject a reset that ends a wider fixture's effect, and save the unused faults."""
    if api.send("GET", "cluster", None)[0] != 200:  # it is down until a reset succeeds
        return
    if active := _active_in_fixtures(api):
        raise RuntimeError(
            f"reset would end what a class, module or session fixture has set: "
            f"{'; '.join(active)}; set it in a function fixture, after the reset"
        )
    api.effects.unreported += unused_faults(api)


def _active_in_fixtures(api: API) -> list[str]:
    drop_ended_expectations(api)
    kept = [u for u in api.effects.undo[: api.effects.kept] if u]
    faults = api.call("GET", "faults")["faults"] if kept else []
    # A fault may have been removed, or have acted as often as it can.
    live = [f for f in faults if not 0 < f["rule"].get("times", 0) <= f["count"]]
    paths = {f"faults/{f['id']}" for f in live}
    return [u.what for u in kept if u.path in paths or not u.path.startswith("faults/")]


def drop_ended_expectations(api: API) -> None:
    """Forget each expect-members that its group has met or missed."""
    for path in {undo.path for undo in api.effects.undo if undo and undo.members}:
        if api.call("GET", path)["members"] == 0:
            api.call("DELETE", path)  # or later failures would mention a missed one


def unused_faults(api: API) -> list[str]:
    """Describe the faults that never acted, except for those of earlier tests."""
    try:
        api.call("GET", "check/faults")
    except AssertionError as error:
        lines = Counter(str(error).splitlines())
        return list((lines - api.effects.reported).elements())
    return []
