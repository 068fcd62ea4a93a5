"""Ends a test's pauses, holds and faults, and describes what happened in the broker."""

from collections import Counter
from contextlib import suppress
from http.client import HTTPException

from fakekafka._api import API
from fakekafka._broker import Broker

_TIMELINE_LINES = 200

# What a request raises if the broker is gone, has no HTTP API or rejects the request.
_ERRORS = (
    OSError,
    HTTPException,
    RuntimeError,
    LookupError,
    ValueError,
    AssertionError,
)


def finish(broker: Broker) -> list[str]:
    """End all pauses, holds and faults, and return the reasons to fail the test.

    Those of a fixture that outlives the test continue, and the check waits for its end.
    """
    api = broker._api
    ended, api.undo = api.undo[api.kept :], api.undo[: api.kept]
    if api.undo:
        for method, path in reversed(ended):
            with suppress(*_ERRORS):  # the test may have ended it
                api.call(method, path)
        return []
    try:
        held: list[str] = api.call("POST", "release")["still_held"]
        unused = _unused_faults(api)
    except _ERRORS as error:
        return [f"cannot check the test's faults: {error}"] if ended else []
    api.reported.update(unused)
    return held + unused


def _unused_faults(api: API) -> list[str]:
    """Describe the faults that never acted, except for those of earlier tests."""
    try:
        api.call("GET", "check/faults")
    except AssertionError as error:
        return list((Counter(str(error).splitlines()) - api.reported).elements())
    return []


def timeline(broker: Broker) -> str:
    """Return the end of the timeline and the likely mistakes, for a failed test."""
    lines: list[str] = []
    # The test's own failure matters more than a broker that is gone.
    with suppress(*_ERRORS):
        lines = broker.get("timeline.txt").splitlines()
        if (extra := len(lines) - _TIMELINE_LINES) > 0:
            lines[:extra] = [f"({extra} earlier lines omitted)"]
        lines += [d["message"] for d in broker.get("diagnoses")["diagnoses"]]
        lines += _unused_faults(broker._api)
    return "\n".join(lines)
