"""Stops and crashes an instance of a service, which has an address of its own."""

import re
from collections.abc import Iterable, Iterator, Mapping
from contextlib import contextmanager

from fakekafka._aio import AsyncInstance
from fakekafka._api import API
from fakekafka._values import segment

__tracebackhide__ = True


class Instance:
    """One running copy of a service. Broker.instance returns it.

    The test knows all clients that use its address by its name, in place of their
    client IDs. As the name of a member, it stands for all of its members.
    """

    def __init__(self, api: API, name: str) -> None:
        self.name = name
        self._api = api
        self._path = "instances/" + segment(name)
        self.bootstrap: str = api.call("POST", self._path)["bootstrap"]
        """The value for bootstrap.servers."""

    def __repr__(self) -> str:
        return f"Instance({self.name!r})"

    @property
    def aio(self) -> AsyncInstance:
        """The awaitable forms of the methods, which do not block an event loop."""
        return AsyncInstance(self)

    @contextmanager
    def stopping(self) -> Iterator[None]:
        """Close the clients in this with block, so that they leave in one rebalance.

        The address keeps working afterwards.
        """
        self._begin_stop()
        try:
            yield
        finally:
            self._end_stop()

    def crash(self) -> None:
        """Cut the clients off for good, so that they cannot flush, commit or leave.

        The members and open transactions remain until they time out, or until
        Broker.instance starts this name again with a new address. A consumer that
        commits automatically can block when it is closed afterwards.

        The test fails at its end if no client has used an address of this name by then,
        and a consumer has connected to the cluster's between the start and the crash.
        """
        self._api.call("POST", self._path + "/crash")

    def _begin_stop(self) -> None:
        self._api.call("POST", self._path + "/stopping")

    def _end_stop(self) -> None:
        self._api.call("DELETE", self._path + "/stopping")


def addresses_in(setting: object, by_port: Mapping[str, str]) -> list[str]:
    """Return the addresses of the instances that a client's bootstrap setting names.

    The port identifies an instance, because a host has many names. The result has the
    broker's spelling, which every client accepts.
    """
    if isinstance(setting, Instance):
        return setting.bootstrap.split(",")
    if isinstance(setting, Iterable) and not isinstance(setting, (str, bytes)):
        return [address for part in setting for address in addresses_in(part, by_port)]
    ports = re.findall(r":(\d+)", str(setting))
    return [by_port[port] for port in ports if port in by_port]
