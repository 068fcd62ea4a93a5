"""The addresses of a running broker, and the entry points to its HTTP API."""

import json
from collections.abc import Mapping
from dataclasses import dataclass, field
from functools import cached_property, partial
from pathlib import Path
from typing import Any, Literal

from fakekafka import _clients, _guards
from fakekafka._aio import AsyncBroker
from fakekafka._api import API, FAST_FORWARD, error_text
from fakekafka._fault import Fault
from fakekafka._group import Group
from fakekafka._instance import Instance, addresses_in
from fakekafka._record import parse_record
from fakekafka._topic import Topic
from fakekafka._values import Seconds, duration, post_body, segment

__tracebackhide__ = True

type Action = Literal[
    "fail", "fail_reply", "delay", "drop", "lose_reply", "hold", "hold_reply"
]


@dataclass(frozen=True)
class Broker:
    """A running fakekafka.

    A failed wait or assertion raises AssertionError. An invalid argument raises
    ValueError or TypeError, and an unknown name LookupError.

    get, post and delete reach the rest of the HTTP API. Their paths are relative to
    /api/v1/. They return the response's JSON, or its text if it is not JSON, and raise
    AssertionError for every error response.
    """

    bootstrap: str
    """The value for bootstrap.servers."""
    url: str
    """The URL of the web page and the HTTP API."""
    token: str = field(default="", repr=False)
    """The token that the HTTP API requires, if any."""
    schema_registry_url: str | None = None
    """The URL of the schema registry, if a flag started one."""
    tls_dir: Path | None = None
    """The directory of the clients' PEM files, if a flag enabled TLS."""

    @cached_property
    def _api(self) -> API:
        return API(self.url, self.token)

    @property
    def aio(self) -> AsyncBroker:
        """The awaitable forms of the methods, which do not block an event loop."""
        return AsyncBroker(self)

    def confluent_config(
        self, client_id: str, config: Mapping[str, Any] | None = None
    ) -> dict[str, Any]:
        """Return a copy of config for confluent-kafka, with TLS and short timers.

        The client ID is replaced, and so are the addresses unless they are an
        instance's. The Instance itself is an address too. Other settings in config take
        precedence. A config with group.id is a consumer's.
        """
        own = config or {}
        given = own.get("bootstrap.servers") or own.get("metadata.broker.list")
        return _clients.librdkafka(self._servers(given), self.tls_dir, client_id, own)

    def client_kwargs(
        self, client_id: str | None = None, /, **kwargs: Any
    ) -> dict[str, Any]:
        """Like confluent_config, for the arguments of kafka-python and aiokafka."""
        # The application's settings may have a client ID too.
        client_id = kwargs.get("client_id") if client_id is None else client_id
        if client_id is None:
            raise TypeError("client_kwargs needs a client ID")
        servers = self._servers(kwargs.get("bootstrap_servers"))
        return _clients.keywords(servers, self.tls_dir, client_id, kwargs)

    def _servers(self, given: object) -> str:
        """Return the addresses of instances in given, or else the cluster's."""
        known = self._api.effects.instance_addresses
        return ",".join(addresses_in(given, known)) or self.bootstrap

    def topic(self, name: str, *, read_committed: bool = True) -> Topic:
        """Return a topic. With read_committed=False, it reads the whole log."""
        return Topic(self._api, name, read_committed)

    def group(self, name: str) -> Group:
        """Return a consumer group."""
        return Group(self._api, name)

    def instance(self, name: str) -> Instance:
        """Return an instance of a service, with an address of its own.

        Call it just before each start of the instance. A name keeps its address until a
        crash. A start after a stop or a crash skips the session and transaction
        timeouts of the previous run, unless one of its clients is still connected.
        """
        return Instance(self._api, name)

    def fault(
        self,
        api: str,
        action: Action = "fail",
        *,
        error: str | None = None,
        delay: Seconds | None = None,
        topic: str | None = None,
        partition: int | None = None,
        group: str | None = None,
        client: str | None = None,
        broker: int | None = None,
        times: int | None = None,
        after: int = 0,
        forced: bool = False,
        optional: bool = False,
    ) -> Fault:
        """Act on the requests of an API, such as "Produce", that match all selectors.

        error is Kafka's name of an error, and forced allows one that Kafka never returns
        for this API. The fault lets the first after requests pass, and then acts on
        times requests, or on all. If it never acts, the test fails unless it is optional.
        """
        rule: dict[str, object] = {
            "api": api,
            "action": action,
            "error": error,
            "delay": None if delay is None else duration(delay),
            "topic": topic,
            "partition": partition,
            "group": group,
            "client": client,
            "broker": broker,
            "times": times,
            "after": after or None,
            "forced": forced or None,
            "optional": optional or None,
        }
        return Fault(self._api, rule)

    def stop_broker(self, broker: int, *, kill: bool = False) -> None:
        """Stop the broker with this node ID. With kill, it stops as in a crash."""
        self._api.call("POST", f"brokers/{broker:d}/stop", {"kill": kill})

    def start_broker(self, broker: int) -> None:
        """Start a stopped broker on its previous port."""
        self._post(f"brokers/{broker:d}/start")

    def drop_connections(self, client: str) -> int:
        """Close the connections of a client ID or an instance, and return their number."""
        path = f"clients/{segment(client)}/connections"
        return int(self._api.call("DELETE", path)["dropped"])

    def evict_all_sessions(self) -> int:
        """Evict all fetch sessions, as a full cache would, and return their number."""
        return int(self._api.call("DELETE", "sessions")["evicted"])

    def fast_forward(self, seconds: Seconds) -> None:
        """Move the brokers' clock. Members that keep heartbeating do not expire."""
        self._post(FAST_FORWARD, {"duration": duration(seconds)})

    def wait_idle(self, *, timeout: Seconds | None = None) -> None:
        """Wait until every group is stable without lag, and no request is in flight."""
        self._api.wait("wait/idle", timeout)

    def wait_sessions_reopened(self, *, timeout: Seconds | None = None) -> None:
        """Wait until the clients of all evicted fetch sessions have opened new ones.

        It fails at once if no session was evicted, as with clients that use none. On a
        shared broker, it also covers the evictions of earlier tests until a reset.
        """
        self._api.wait("wait/sessions-reopened", timeout)

    def reset(self) -> None:
        """Return the broker to its state after startup. Close its clients first."""
        self._post("reset")

    def _post(self, path: str, body: object = None) -> None:
        _guards.post(self._api, path, partial(self._api.call, "POST", path, body))

    def get(self, path: str) -> Any:
        """Read a resource, or wait for a condition."""
        return self._request("GET", path, None)

    def post(self, path: str, /, **body: object) -> Any:
        """Change the cluster. The keyword arguments are the JSON body.

        Keys, values and headers may be bytes. Configs and durations may be numbers.
        """
        send = partial(
            self._request, "POST", path, json.dumps(post_body(body)).encode()
        )
        return _guards.post(self._api, path.lstrip("/"), send)

    def delete(self, path: str) -> Any:
        """Delete a resource, such as a topic or a fault."""
        return self._request("DELETE", path, None)

    def _request(self, method: str, path: str, body: bytes | None) -> Any:
        status, result = self._api.send(method, path, body)
        if status >= 400:
            # The error of a wait includes the group's timeline.
            message = f"{method} {path}: {error_text(result)}"
            route = path.partition("?")[0]
            if status == 409 and route.endswith("/wait/records"):  # it has no diff
                message += self._newest_records(route.removesuffix("/wait/records"))
            raise AssertionError(message)
        return result

    def _newest_records(self, topic_path: str) -> str:
        path = topic_path + "/records?order=newest&limit=10&truncate=200"
        status, page = self._api.send("GET", path, None)
        if status != 200 or not page["records"]:
            return ""
        return "; its newest records are:" + "".join(
            f"\n    {r.key!r}={r.value!r} (partition {r.partition} offset {r.offset})"
            for r in map(parse_record, page["records"])
        )
