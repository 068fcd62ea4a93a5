"""Produces to a topic and asserts on its records."""

from collections.abc import Mapping
from typing import Literal

from fakekafka import _values
from fakekafka._aio import AsyncTopic
from fakekafka._api import API
from fakekafka._record import Match, Record, matcher, parse_record
from fakekafka._values import Data, Headers, Seconds

__tracebackhide__ = True

# The limits of one request.
_MAX_RECORDS, _MAX_BYTES = 100_000, 8 << 20

type Expectation = Literal[
    "in_order", "per_key", "any_order", "at_least_once", "at_most_once"
]


class Topic:
    """A topic, which need not exist yet. Broker.topic returns it.

    Each record matches once: a wait or an assertion that passes marks its records, and
    later ones see only the rest. The broker keeps the marks.
    """

    def __init__(self, api: API, name: str, read_committed: bool) -> None:
        self.name = name
        self._api = api
        self._path = "topics/" + _values.segment(name)
        self._isolation = "read_committed" if read_committed else "read_uncommitted"

    def __repr__(self) -> str:
        return f"Topic({self.name!r})"

    @property
    def aio(self) -> AsyncTopic:
        """The awaitable forms of the methods, which do not block an event loop."""
        return AsyncTopic(self)

    def create(
        self, partitions: int = 1, configs: Mapping[str, str | float] | None = None
    ) -> None:
        """Create the topic."""
        body = {"name": self.name, "partitions": partitions, "configs": configs or {}}
        self._api.call("POST", "topics", _values.post_body(body))

    def delete(self) -> None:
        """Delete the topic."""
        self._api.call("DELETE", self._path)

    def compact(self) -> None:
        """Run the log cleaner now. The topic's cleanup.policy must contain compact."""
        self._api.call("POST", self._path + "/compact")

    def move_leader(self, partition: int, broker: int) -> None:
        """Make the running broker with this ID the leader of a partition."""
        body = {"partition": partition, "broker": broker}
        self._api.call("POST", self._path + "/leader", body)

    def produce(
        self,
        *values: Data | None,
        key: Data | None = None,
        headers: Headers | None = None,
        partition: int | None = None,
    ) -> None:
        """Write one record for each value.

        Bytes are stored unchanged, a string as UTF-8, None as null, and anything else
        as JSON. If the schema registry has a subject for the topic, it encodes every
        value but bytes.

        More than 100,000 records or 8 MiB take several requests. After an error, the
        records of the earlier requests remain, and the error says how many they are.
        """
        shared = {} if key is None else _values.field("key", key)
        if headers:
            shared["headers"] = _values.headers(headers)
        if partition is not None:
            shared["partition"] = partition
        records = [shared | _values.field("value", value) for value in values]
        produced = 0
        for count, body in _requests(records):
            try:
                self._api.call("POST", self._path + "/records", body)
            except Exception as error:
                if produced:
                    error.add_note(
                        f"The first {produced} values were produced. "
                        f"Record 1 of the failed request is value {produced + 1}."
                    )
                raise
            produced += count

    def records(self) -> list[Record]:
        """Return all records, and mark none."""
        records: list[Record] = []
        path, cursor = self._path + "/records", None
        while True:
            page = self._api.call(
                "GET", path, isolation=self._isolation, limit=1000, cursor=cursor
            )
            records += map(parse_record, page["records"])
            if not (cursor := page.get("next")):
                return records

    def wait_records(
        self,
        *expected: Match | Data | None,
        expect: Expectation = "in_order",
        timeout: Seconds | None = None,
    ) -> list[Record]:
        """Wait for the expected records and return them. A value means Match(value)."""
        return self._wait(_expectation(expect, expected), timeout)

    def wait_count(self, count: int, *, timeout: Seconds | None = None) -> list[Record]:
        """Wait for any count records and return them."""
        return self._wait({"count": count}, timeout)

    def assert_records(
        self, *expected: Match | Data | None, expect: Expectation = "in_order"
    ) -> None:
        """Check what wait_records waits for, without waiting."""
        self._match("check", _expectation(expect, expected), None)

    def assert_no_more(self) -> None:
        """Fail if the topic has a record that nothing has matched.

        It waits for an open transaction that has such a record.
        """
        path = self._path + "/check/no-more"
        self._api.call("GET", path, isolation=self._isolation)

    def _wait(self, body: object, timeout: Seconds | None) -> list[Record]:
        return self._match("wait", body, _values.wait_limit(timeout))

    def _match(self, verb: str, body: object, timeout: str | None) -> list[Record]:
        path = f"{self._path}/{verb}/matches"
        result = self._api.call(
            "POST", path, body, isolation=self._isolation, timeout=timeout
        )
        return [parse_record(record) for record in result.get("records", ())]


def _requests(records: list[dict[str, object]]) -> list[tuple[int, bytes]]:
    """Return request bodies within the limits, each after its number of records."""
    if len(records) <= _MAX_RECORDS:
        body = _values.to_json({"records": records}).encode()
        if len(body) <= _MAX_BYTES or len(records) == 1:
            return [(len(records), body)]
    middle = len(records) // 2
    return _requests(records[:middle]) + _requests(records[middle:])


def _expectation(expect: str, expected: tuple[Match | Data | None, ...]) -> object:
    if not expected:
        raise ValueError("no record is expected; use assert_no_more or wait_count")
    return {"expect": expect, "records": [matcher(record) for record in expected]}
