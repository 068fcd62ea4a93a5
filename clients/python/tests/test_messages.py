"""Tests that failures give advice that Python can follow, and show the rebalance."""

import re
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import Any

import pytest
from confluent_kafka import Producer, TopicPartition
from consumers import LONG, SHORT, consumer, polling, receive, until, write_aborted
from fakekafka import Broker, Match

pytestmark = pytest.mark.fakekafka("-topic", "orders:2")

# A call, a qualified name, a source file, or a name of the Go API that Kafka lacks.
GO_NAME = re.compile(
    r"""\b[A-Z]\w*\( | \b(fakekafka|Registry)\.[A-Z] | \.go\b
    | \b(Await|Require|Mark|Any|Fast|Expect|Set|Has|Per|AtMost|AtLeast)[A-Z]\w*
    | \b(Await|Require|InOrder|ReadCommitted|AddPartitions|Lockstep|Hold|Release|Times
        |After|Forced|Optional|Pause|Resume|Evict|Stop|Start|Restart|Load|Decode)\b""",
    re.VERBOSE,
)


def check(text: str, advice: str) -> None:
    assert advice in text
    assert not GO_NAME.search(text), text


@contextmanager
def fails(advice: str) -> Iterator[None]:
    with pytest.raises((AssertionError, ValueError, LookupError)) as failure:
        yield
    check(str(failure.value), advice)


def test_records(kafka: Broker) -> None:
    orders = kafka.topic("orders")
    orders.produce('{"id": 1}', key="k", headers={"h": "v", "x": "y"}, partition=0)
    with fails("omit the key"):
        orders.assert_records(Match({"id": 1}, key=None))
    with fails("expect a JSON value"):
        orders.assert_records('{"id":1}')
    with fails("has_headers allows"):
        header = {"key": "h", "value": "v"}
        kafka.post("topics/orders/check/matches", records=[{"headers": [header]}])
    orders.produce(b"\x00\x00\x00\x00\x01\x0e", partition=1)
    with fails("consider per_key or any_order"):
        orders.assert_records(b"\x00\x00\x00\x00\x01\x0e")
    with fails("-schema-registry"):
        orders.assert_records({"id": 1}, {"id": 7})
    orders.assert_records({"id": 1}, expect="at_most_once")
    with fails("an earlier wait or assertion has matched it"):
        orders.assert_records({"id": 1})
    orders.produce({"id": 1}, partition=0)
    with fails("an earlier at_most_once"):
        orders.assert_no_more()
    with fails("use -schema-registry"):
        kafka.post("topics/orders/records", records=[{"value": 1, "value_schema": "s"}])


def test_aborted_records(kafka: Broker) -> None:
    write_aborted(kafka)
    with fails("only the isolation read_uncommitted reads it"):
        kafka.topic("orders").assert_records("aborted")


def test_the_users_text_is_unchanged(kafka: Broker) -> None:
    kafka.topic("orders").produce("use FastForward; AnyKey()")
    with pytest.raises(AssertionError, match=r"use FastForward; AnyKey\(\)"):
        kafka.topic("orders").assert_no_more()


def test_invalid_faults(kafka: Broker) -> None:
    cases: list[tuple[str, dict[str, Any], str]] = [
        ("Produce", {"error": "REBALANCE_IN_PROGRESS"}, '"forced" sends it anyway'),
        ("Produce", {"action": "drop", "times": 0}, "times must be at least 1"),
        ("Produce", {"action": "hold", "group": "g"}, "leave group out"),
        ("Produce", {"action": "drop", "partition": -1}, "must be at least 0"),
        ("Heartbeat", {"action": "drop", "topic": "t"}, "topic and partition out"),
    ]
    for api, fields, advice in cases:
        with fails(advice):
            kafka.fault(api, **fields)
    check(kafka.get("timeline.txt"), 'fault(api="Produce", action="hold", group="g")')


def test_faults_are_named_by_their_fields(kafka: Broker) -> None:
    name = (
        'fault(api="Produce", action="fail", error="NOT_ENOUGH_REPLICAS",'
        ' topic="orders", client="p", after=1, times=1)'
    )
    fault = kafka.fault(
        "Produce",
        error="NOT_ENOUGH_REPLICAS",
        topic="orders",
        client="p",
        after=1,
        times=1,
    )
    with fails(name + " never acted"):
        kafka.get("check/faults")
    with fails("times=1 limits it"):
        fault.wait_count(2)
    producer = Producer(kafka.confluent_config("p"))
    producer.produce("orders", b"1")
    assert producer.flush(LONG) == 0
    with fails("all skipped by after=1"):
        fault.wait_count(timeout=SHORT)
    producer.produce("orders", b"2")
    assert producer.flush(LONG) == 0
    with fails(name + " has acted"):
        kafka.topic("orders").wait_count(3, timeout=SHORT)
    check(kafka.get("timeline.txt"), name)


def test_controls(kafka: Broker) -> None:
    group = kafka.group("billing")
    cases: list[tuple[Callable[[], object], str]] = [
        (lambda: kafka.start_broker(1), "already running"),
        (kafka.topic("orders").create, "orders"),
        (group.member("a").resume, "cannot resume member a"),
        (lambda: kafka.post("topics/orders/partitions", partitions=1), "partitions"),
        (lambda: kafka.get("wait/requests?api=Produce&broker=9"), "broker 9"),
        (lambda: kafka.get("wait/sessions-reopened"), "evict one"),
    ]
    for call, advice in cases:
        with fails(advice):
            call()
    kafka.fast_forward(46)
    check(kafka.get("timeline.txt"), "fast-forward (46s)")


def test_groups(kafka: Broker) -> None:
    group = kafka.group("billing")
    kafka.topic("orders").produce("o-1", partition=0)
    with consumer(kafka, "a") as client:
        message = receive(client)
        with fails("none was marked as handled"):
            group.assert_handled(once=True)
        client.commit(message=message, asynchronous=False)
        with fails("wanted every record marked as handled"):
            group.assert_handled()
        group.mark_handled("missing", 0, 0)
        with fails("marked as handled with partition 0"):
            group.assert_handled()
        with group.hold("Join") as hold, fails("add the hold before"):
            hold.wait_held(timeout=SHORT)
        with group.hold("Beat") as hold:
            hold.wait_held(timeout=LONG)
            with fails('hold(group="billing", step="Beat")'):
                group.wait_stable(2, timeout=SHORT)
            check(kafka.post("release")["still_held"][0], "Remove it")


def failure_of(call: Callable[[], object]) -> str:
    with pytest.raises(AssertionError) as failure:
        call()
    return str(failure.value)


def test_a_silent_member(kafka: Broker) -> None:
    group = kafka.group("billing")
    with polling(kafka, "a"):
        group.wait_stable(1, timeout=LONG)
        with group.member("a").pause():

            def message() -> str:
                return failure_of(lambda: group.wait_stable(0, timeout=SHORT))

            until(lambda: "not sending heartbeats" in message())
            check(message(), "fast-forward the clock")


def test_races_and_lockstep(kafka: Broker) -> None:
    group = kafka.group("billing")

    def message() -> str:
        return failure_of(lambda: group.wait_stable(9, timeout=SHORT))

    with polling(kafka, "a"):
        group.wait_stable(1, timeout=LONG)
        group.member("a").evict()
        until(lambda: "a race" in message())
        check(message(), "put the group in lockstep")
        group.wait_stable(1, timeout=LONG)
        kafka.post("groups/billing/lockstep")
        with polling(kafka, "b"):
            until(lambda: "lockstep keeps" in message())
            check(message(), "wait for a stable group of 2")
            kafka.post("release")


def test_commits_do_not_hide_the_assignment(kafka: Broker) -> None:
    group = kafka.group("billing")
    kafka.topic("orders").produce("o-1", partition=0)
    with consumer(kafka, "a") as client:
        receive(client)
        for n in range(250):
            offsets = [TopicPartition("orders", 0, 0), TopicPartition("orders", 1, n)]
            client.commit(offsets=offsets, asynchronous=False)
        assert kafka.get("timeline.txt").count("committed orders 0 at 0") < 5
        failure = failure_of(lambda: group.wait_stable(2, timeout=SHORT))
        for text in (failure, kafka.get("timeline.txt?last=200")):
            check(text, "earlier commit events")
            assert "assigned orders 0" in text and "orders 1 at 249" in text
        events = kafka.get("timeline?limit=10000")["events"]
        assert sum(event["kind"] == "committed" for event in events) == 500
