"""Undoes a test's effects, and describes what happened in the broker."""

from contextlib import suppress
from http.client import HTTPException

from fakekafka._api import API
from fakekafka._broker import Broker
from fakekafka._effects import Undo
from fakekafka._guards import drop_ended_expectations, unused_faults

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
    """Undo what the test has done to the broker, and return the reasons to fail it.

    What a fixture that outlives the test has done continues, and the check of faults
    waits for that fixture's end.
    """
    api, effects = broker._api, broker._api.effects
    with suppress(*_ERRORS):
        drop_ended_expectations(api)
    ended = [undo for undo in effects.undo[effects.kept :] if undo]
    del effects.undo[effects.kept :]
    problems, effects.unreported = effects.unreported, []
    if any(effects.undo):  # a release would end the fixtures' effects too
        problems += _still_held(api, ended)
        _send(api, [*reversed(ended), Undo("DELETE", "delays", "delays")])
        return problems
    try:
        problems += api.call("POST", "release")["still_held"]
        unused = unused_faults(api)
    except _ERRORS as error:
        return [f"cannot check the test's faults: {error}"] if ended else problems
    _send(api, [undo for undo in ended if undo.path.endswith("/start")])
    effects.reported.update(unused)
    return problems + unused


def _still_held(api: API, effects: list[Undo]) -> list[str]:
    """Describe the holds among the effects that block something now."""
    held = []
    for undo in effects:
        if not undo.path.startswith("faults/"):
            continue
        with suppress(*_ERRORS):  # it blocks nothing, was removed, or is not a hold
            api.wait(undo.path + "/wait/held", 0)
            held.append(
                f"at the end of the test {undo.what} still holds something. Remove it"
            )
    return held


def _send(api: API, requests: list[Undo]) -> None:
    kept = {u.path: u.members for u in api.effects.undo if u and u.members}
    for method, path, *_ in requests:
        with suppress(*_ERRORS):  # the test may have ended it
            if path in kept:  # the test has replaced a fixture's expectation
                api.call("POST", path, {"members": kept[path]})
            else:
                api.call(method, path)
            if path.endswith("/start"):
                api.effects.restarted.add(path)


def timeline(broker: Broker) -> str:
    """Return the end of the timeline and the likely mistakes, for a failed test."""
    lines: list[str] = []
    # The test's own failure matters more than a broker that is gone.
    with suppress(*_ERRORS):
        lines = broker.get("timeline.txt?last=200").splitlines()
        lines += [d["message"] for d in broker.get("diagnoses")["diagnoses"]]
        # A crash that has cut nothing off is a diagnosis too.
        lines += [line for line in unused_faults(broker._api) if line not in lines]
    return "\n".join(lines)
