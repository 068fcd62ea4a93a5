"""Tests Topic, and the bytes and numbers that the package accepts."""

import json
from datetime import datetime, timedelta
from http.client import HTTPConnection
from typing import Any
from urllib.parse import urlsplit

import fakekafka
import pytest
from consumers import LONG, SHORT, consumer, receive, write_aborted
from fakekafka import Broker, Match, Topic
from fakekafka._api import API

pytestmark = pytest.mark.fakekafka("-topic", "orders:1")

STORED: list[tuple[Any, bytes | None]] = [
    (b"\xff\x00", b"\xff\x00"),
    (bytearray(b"x"), b"x"),
    (b"", b""),
    ("zwölf", "zwölf".encode()),
    (12, b"12"),
    (1.5, b"1.5"),
    ({"a": [1, "ö"]}, '{"a":[1,"ö"]}'.encode()),
    (None, None),
]

ORDER = {"type": "record", "name": "Order", "fields": [{"name": "id", "type": "int"}]}


@pytest.mark.parametrize("typed", [True, False])
def test_a_client_receives_what_was_produced(kafka: Broker, typed: bool) -> None:
    orders = kafka.topic("orders")
    # post sends the non-ASCII text of a JSON value as escapes.
    cases = [case for case in STORED if typed or not isinstance(case[0], dict)]
    for data, _ in cases:
        if typed:
            orders.produce(data, key=data, headers={"h": data})
        else:
            record = {"key": data, "value": data, "headers": {"h": data}}
            kafka.post("topics/orders/records", records=[record])
    with consumer(kafka, "a") as client:
        for (_, stored), got in zip(cases, orders.records(), strict=True):
            message = receive(client)
            expected = (stored, stored, [("h", stored)])
            assert (message.key(), message.value(), message.headers()) == expected
            assert (got.key, got.value, got.headers) == expected
            assert got.offset == message.offset()
            assert got.timestamp == message.timestamp()[1]
    matches = [Match(d, key=d, headers=[("h", d)]) for d, _ in cases]
    with pytest.raises(ValueError, match="null header"):
        orders.assert_records(*matches)
    orders.assert_records(*matches[:-1], Match(None, key=None))


def test_each_field_of_a_match_is_compared(kafka: Broker) -> None:
    topic = kafka.topic("receipts")
    topic.create(2)
    text = '{"id": 7, "paid": true}'
    cases: list[tuple[Any, Any]] = [
        (text, '{"id":7,"paid":true}'),
        (text.encode(), b"\xff"),
        ({"paid": True, "id": 7}, {"id": 7}),
        (Match(subset={"id": 7}), Match(subset={"id": 8})),
        (Match(key=5), Match(key=6)),
        (Match(key=b"5"), Match(key=None)),
        (Match(headers={"n": 1}), Match(headers={"n": 2})),
        (Match(partition=0), Match(partition=1)),
        (Match(), None),
        (Match(), ""),
        (Match(), 0),
        (Match(), {}),
    ]
    for right, wrong in cases:
        topic.produce(text, key=5, headers={"trace": "x", "n": 1}, partition=0)
        with pytest.raises(AssertionError):
            topic.assert_records(wrong)
        topic.assert_records(right)


def check_key(topic: Topic, key: Any, right: Any, wrong: Any) -> None:
    """Produce a key, and check that each expectation accepts only the right one."""
    expectations: list[Any] = ["in_order", "per_key", "any_order", "at_least_once"]
    for n, expect in enumerate(expectations):
        topic.produce(n, key=key)
        with pytest.raises(AssertionError):
            topic.assert_records(Match(n, key=wrong), expect=expect)
        topic.assert_records(Match(n, key=right), expect=expect)
    topic.assert_records(Match(key=wrong), expect="at_most_once")
    with pytest.raises(AssertionError, match="3 duplicates"):
        topic.assert_records(Match(key=right), expect="at_most_once")


def test_keys_match_as_json(kafka: Broker) -> None:
    cases: list[tuple[Any, Any, Any]] = [
        ('{"id": 1, "city": "K\\u00f6ln"}', {"city": "Köln", "id": 1}, {"id": 1}),
        ("[1, 2]", [1, 2], [2, 1]),
        ("1.0", 1, "1"),
        (" true", True, 1),
        ('{"id": 1}', '{"id": 1}', '{"id":1}'),
        ('{"id": 1}', b'{"id": 1}', b'{"id":1}'),
        ('"1"', '"1"', 1),
        ("9007199254740993", 9007199254740993, 9007199254740992),
        (b"\xff", b"\xff", {}),
        (None, None, 0),
    ]
    for n, (key, right, wrong) in enumerate(cases):
        kafka.topic(f"t{n}").create()
        check_key(kafka.topic(f"t{n}"), key, right, wrong)


@pytest.mark.fakekafka("-schema-registry", 0)
def test_keys_match_as_json_with_a_registry(kafka: Broker) -> None:
    cases: list[tuple[Any, str, Any, Any, Any]] = [
        (ORDER, "AVRO", {"id": 1}, {"id": 1.0}, {"id": 2}),
        ("long", "AVRO", 7, 7, 8),
        ("string", "AVRO", "ada", "ada", ["ada"]),
        ({"type": "array", "items": "int"}, "AVRO", [1, 2], [1, 2], [2, 1]),
        ({"type": "number"}, "JSON", 1.0, 1, 2),
        (None, "", '{"id": 1}', {"id": 1}, {"id": 2}),
    ]
    for n, (schema, kind, key, right, wrong) in enumerate(cases):
        topic = kafka.topic(f"t{n}")
        topic.create()
        if schema:
            register(kafka, f"t{n}-key", schema, kind)
        check_key(topic, key, right, wrong)
        assert (topic.records()[0].key or b"").startswith(b"\x00") == bool(schema)


def test_the_spellings_of_a_json_key_share_one_order(kafka: Broker) -> None:
    orders, key = kafka.topic("orders"), {"id": 1}
    orders.produce("a", key='{"id": 1}')
    orders.produce("b", key='{"id":1}')
    with pytest.raises(AssertionError, match="out of order"):
        orders.assert_records(
            Match("b", key=key), Match("a", key=key), expect="per_key"
        )
    with pytest.raises(AssertionError, match=r"key \$\.id: want 2, got 1"):
        orders.assert_records(Match("a", key={"id": 2}))
    orders.assert_records(
        Match("a", key=key), Match("b", key='{"id":1}'), expect="per_key"
    )


def test_a_record_matches_once(kafka: Broker) -> None:
    kafka.topic("orders").produce("o-1", {"id": 2})
    (record,) = kafka.topic("orders").wait_records("o-1", timeout=LONG)
    assert record.value == b"o-1"
    with pytest.raises(AssertionError):
        kafka.topic("orders").wait_records("o-1", expect="any_order", timeout=SHORT)
    with pytest.raises(AssertionError, match='"id":2'):
        kafka.topic("orders").assert_no_more()
    with pytest.raises(AssertionError):
        kafka.topic("orders").wait_count(2, timeout=SHORT)
    assert kafka.topic("orders").wait_count(1, timeout=LONG)[0].json() == {"id": 2}
    kafka.topic("orders").assert_no_more()
    assert len(kafka.topic("orders").records()) == 2


def test_a_failed_wait_shows_the_records(kafka: Broker) -> None:
    kafka.topic("orders").produce("o-1")
    with pytest.raises(AssertionError, match="(?s)o-2.*o-1"):
        kafka.topic("orders").wait_records("o-2", timeout=LONG)  # fails at once
    with pytest.raises(AssertionError, match="(?s)0 of 1.*o-1"):
        kafka.get("topics/orders/wait/records?search=o-2&timeout=10ms")
    with pytest.raises(AssertionError, match="missing"):
        kafka.get("topics/missing/wait/records?timeout=10ms")


def test_expectations(kafka: Broker) -> None:
    a1, a2, b1 = Match(1, key="a"), Match(2, key="a"), Match(1, key="b")
    cases: list[tuple[Any, list[Match], list[Match]]] = [
        ("in_order", [a1, b1, a2, a2], [b1, a1, a2, a2]),
        ("per_key", [b1, a1, a2, a2], [b1, a2, a1, a2]),
        ("any_order", [a2, a2, b1, a1], [a1, a1]),
        ("at_least_once", [a1, a2, b1], [Match(3)]),
        ("at_most_once", [a1, b1, a2, a2], [a2]),
    ]
    for expect, right, wrong in cases:
        topic = kafka.topic(expect)
        topic.create()
        for match in (a1, b1, a2, a2):
            topic.produce(match.value, key=match.key)  # type: ignore[arg-type]
        with pytest.raises(AssertionError):
            topic.assert_records(*wrong, expect=expect)
        topic.wait_records(*right, expect=expect, timeout=LONG)
        topic.assert_no_more()


def test_read_committed(kafka: Broker) -> None:
    write_aborted(kafka)
    committed = kafka.topic("orders")
    assert committed.records() == []
    committed.assert_no_more()
    with pytest.raises(AssertionError):
        committed.wait_records("aborted", timeout=SHORT)
    kafka.topic("orders", read_committed=False).assert_records("aborted")


def test_records_reads_every_page(kafka: Broker) -> None:
    kafka.topic("orders").produce(*range(2500))
    assert [r.json() for r in kafka.topic("orders").records()] == list(range(2500))


def register(kafka: Broker, subject: str, schema: object, kind: str = "AVRO") -> None:
    registry = HTTPConnection(urlsplit(kafka.schema_registry_url or "").netloc)
    body = json.dumps({"schema": json.dumps(schema), "schemaType": kind})
    headers = {"Content-Type": "application/json"}
    registry.request("POST", f"/subjects/{subject}/versions", body, headers)
    assert registry.getresponse().status == 200
    registry.close()


@pytest.mark.fakekafka("-schema-registry", 0)
def test_the_registry_encodes_and_decodes(kafka: Broker) -> None:
    register(kafka, "orders-value", ORDER)
    kafka.topic("orders").produce({"id": 7})
    (record,) = kafka.topic("orders").wait_records({"id": 7}, timeout=LONG)
    # The magic byte, schema ID 1, and Avro's zigzag encoding of 7.
    assert record.value == b"\x00\x00\x00\x00\x01\x0e"
    assert record.json() == {"id": 7}


@pytest.mark.fakekafka("-brokers", 3)
def test_numbers(kafka: Broker) -> None:
    assert len(kafka.bootstrap.split(",")) == 3
    kafka.topic("a.b").create(2, {"retention.ms": 1234})
    kafka.post("topics", name="c", configs={"retention.ms": 1234})
    for name in ("a.b", "c"):
        configs = kafka.get(f"topics/{name}/configs")["configs"]
        assert {c["name"]: c["value"] for c in configs}["retention.ms"] == "1234"

    def now() -> datetime:
        return datetime.fromisoformat(kafka.get("cluster")["now"][:19])

    before = now()
    kafka.fast_forward(3600)
    kafka.fast_forward(timedelta(hours=2))
    kafka.post("clock/fast-forward", duration=14400.5)
    assert (now() - before) // timedelta(hours=1) == 7


def test_bad_input_is_not_a_failed_assertion(kafka: Broker) -> None:
    orders: Any = kafka.topic("orders")
    with pytest.raises(ValueError, match="no record is expected"):
        orders.wait_records()
    with pytest.raises(ValueError, match="expect"):
        orders.wait_records("a", expect="sorted")
    with pytest.raises(ValueError):
        orders.wait_records(Match("a", subset={}))
    with pytest.raises(ValueError, match="timeout"):
        orders.wait_count(1, timeout=-1)
    with pytest.raises(TypeError, match="seconds or a timedelta"):
        orders.wait_count(1, timeout="1s")
    with pytest.raises(TypeError, match="bytes"):
        orders.produce({"nested": b"x"})
    with pytest.raises(ValueError):
        orders.produce(float("nan"))
    with pytest.raises(ValueError, match="empty"):
        kafka.topic("")
    with pytest.raises(TypeError, match="True"), fakekafka.start("-tls", True):
        pass
    for name in ("..", "orders/records", "orders?x"):
        with pytest.raises(LookupError):
            kafka.topic(name).delete()
    orders.delete()
    with pytest.raises(LookupError, match="orders"):
        orders.records()


def test_fault_from_before_a_reset_leaves_later_ones_alone(kafka: Broker) -> None:
    old = kafka.fault("Produce", "drop", optional=True)
    kafka.reset()
    kafka.fault("Produce", "drop", optional=True)
    with pytest.raises(LookupError, match="the broker was reset"):
        old.wait_count()
    old.remove()
    assert len(kafka.get("faults")["faults"]) == 1


def test_waits_leave_the_default_limit_to_the_broker(kafka, monkeypatch):
    """The broker extends its own limit while a group changes, but not a timeout."""
    paths = []
    send = API.send

    def record(self, method, path, body):
        paths.append(path)
        return send(self, method, path, body)

    topic = kafka.topic("orders")
    topic.produce("a")
    topic.produce("b")
    topic.produce("c")
    monkeypatch.setattr(API, "send", record)
    topic.wait_records("a")
    topic.wait_count(1)
    kafka.wait_idle()
    topic.wait_count(1, timeout=LONG)
    assert ["timeout=" in path for path in paths] == [False, False, False, True]


def test_assert_no_more_counts_a_compacted_record(kafka: Broker) -> None:
    prices = kafka.topic("prices")
    prices.create(configs={"cleanup.policy": "compact"})
    prices.assert_no_more()
    prices.produce("1", "2", key="tea")
    prices.compact()
    prices.wait_count(1)
    with pytest.raises(AssertionError, match="deleted records count too"):
        prices.assert_no_more()


def test_compact(kafka: Broker) -> None:
    prices, plain = kafka.topic("prices"), kafka.topic("plain")
    prices.create(configs={"cleanup.policy": "compact"})
    prices.produce("1", "2", key="tea")
    prices.compact()
    assert [record.offset for record in prices.records()] == [1]
    with pytest.raises(LookupError, match="plain"):
        plain.compact()
    plain.create()
    with pytest.raises(AssertionError, match="is not compacted"):
        plain.compact()


@pytest.mark.parametrize(("count", "padding"), [(100_001, 0), (40, 250_000)])
def test_produce_splits_a_large_batch(kafka: Broker, count: int, padding: int) -> None:
    values = [str(i) + "ö" * padding for i in range(count)]
    orders = kafka.topic("orders")
    orders.produce(*values)
    assert [r.value for r in orders.records()] == [v.encode() for v in values]


def test_an_error_counts_the_values_of_earlier_requests(kafka: Broker) -> None:
    orders, large = kafka.topic("orders"), "v" * 1_000_000
    with pytest.raises(TypeError):
        orders.produce(*[large] * 9, {"value": object()})
    assert orders.records() == []
    with pytest.raises(ValueError, match=r"record 5: .*\nThe first 5 values were"):
        orders.produce(*[large] * 9, large * 2)
    assert len(orders.records()) == 5
