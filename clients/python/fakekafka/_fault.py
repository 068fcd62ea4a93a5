"""Observes and removes a fault or a hold."""

from contextlib import suppress
from typing import Self

from fakekafka._aio import AsyncFault
from fakekafka._api import API
from fakekafka._values import Seconds

__tracebackhide__ = True


class Fault:
    """A fault or a hold, from Broker.fault or Group.hold. A with block removes it.

    After its removal, its waits raise LookupError.
    """

    def __init__(self, api: API, rule: dict[str, object]) -> None:
        self._api = api
        self._rule = {name: value for name, value in rule.items() if value is not None}
        self._path = f"faults/{api.call('POST', 'faults', self._rule)['id']}"

    def __repr__(self) -> str:
        return f"Fault({self._rule!r})"

    @property
    def aio(self) -> AsyncFault:
        """The awaitable forms of the methods, which do not block an event loop."""
        return AsyncFault(self)

    def wait_count(self, count: int = 1, *, timeout: Seconds | None = None) -> None:
        """Wait until the fault has acted on at least count requests."""
        self._api.wait(self._path + "/wait/count", timeout, min=count)

    def wait_held(self, *, timeout: Seconds | None = None) -> None:
        """Wait until the hold blocks a request or a step."""
        self._api.wait(self._path + "/wait/held", timeout)

    def remove(self) -> None:
        """End the fault, or release the hold. It may have ended already."""
        with suppress(LookupError):
            self._api.call("DELETE", self._path)

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.remove()
