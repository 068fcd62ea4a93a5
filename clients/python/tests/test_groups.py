"""Tests Group, Member and Fault. Each wait and assertion must both pass and fail."""

import asyncio
from typing import Any

import pytest
from aiokafka import AIOKafkaConsumer  # type: ignore[import-untyped]
from aiokafka.coordinator.assignors import roundrobin  # type: ignore[import-untyped]
from confluent_kafka import KafkaError, Producer, ShareConsumer, TopicPartition
from consumers import LONG, SHORT, consumer, polling, receive, until
from fakekafka import Broker

pytestmark = pytest.mark.fakekafka("-topic", "orders:1")


def test_waits(kafka: Broker) -> None:
    group = kafka.group("billing")
    kafka.topic("orders").produce("a", "b")
    with pytest.raises(AssertionError, match="billing"):
        group.wait_fetching(timeout=SHORT)
    with consumer(kafka, "a") as client:
        first, second = receive(client), receive(client)
        group.wait_stable(1, timeout=LONG)
        with pytest.raises(AssertionError, match="2 members"):
            group.wait_stable(2, timeout=SHORT)
        group.wait_fetching(timeout=LONG)
        assert group.assignment() == {"a": {"orders": [0]}}
        group.wait_assignment({"a": {"orders": range(1)}}, timeout=LONG)
        with pytest.raises(AssertionError):
            group.wait_assignment({"b": {"orders": [0]}}, timeout=SHORT)
        group.wait_owner("orders", 0, "a", timeout=LONG)
        with pytest.raises(AssertionError, match="a owns it"):
            group.wait_owner("orders", 0, "b", timeout=SHORT)

        assert group.committed("orders", 0) is None
        client.commit(message=first, asynchronous=False)
        assert group.committed("orders", 0) == 1
        group.wait_committed("orders", 0, 1, timeout=LONG)
        with pytest.raises(AssertionError):
            group.wait_committed("orders", 0, 2, timeout=SHORT)
        group.wait_lag(1, timeout=LONG)
        with pytest.raises(AssertionError):
            group.wait_lag(timeout=SHORT)
        with pytest.raises(AssertionError):
            kafka.wait_idle(timeout=SHORT)
        client.commit(message=second, asynchronous=False)
        group.wait_lag(timeout=LONG)
        kafka.wait_idle(timeout=LONG)


def test_state_of_a_group_that_does_not_exist(kafka: Broker) -> None:
    group = kafka.group("billing")
    assert group.committed("orders", 0) is None
    assert group.assignment() == {}


def test_commit_outlives_its_subscription(kafka: Broker) -> None:
    group = kafka.group("billing")
    kafka.topic("old").create(1)
    kafka.topic("old").produce("a")
    kafka.post("groups/billing/offsets", to="latest", topic="old")
    with polling(kafka, "a"):
        group.wait_stable(1, timeout=LONG)
        assert group.committed("old", 0) == 1
        assert group.committed("old", 1) is None
    kafka.stop_broker(1)
    with pytest.raises(AssertionError, match="coordinator .* is not running"):
        group.committed("old", 0)


def test_committed_of_a_share_group_is_its_start_offset(kafka: Broker) -> None:
    group = kafka.group("workers")
    client = ShareConsumer(kafka.confluent_config("a", {"group.id": group.name}))
    client.subscribe(["orders"])
    until(lambda: not client.poll(0.02) and group.assignment())
    client.close()
    group.wait_stable(0, timeout=LONG)
    kafka.topic("orders").produce("a", "b")
    kafka.post("groups/workers/offsets", to="latest", topic="orders")
    assert group.committed("orders", 0) == 2
    assert group.committed("orders", 1) is None


def test_commit_assertions(kafka: Broker) -> None:
    group = kafka.group("billing")
    kafka.topic("orders").produce("a", "b")
    with consumer(kafka, "a") as client:
        message = receive(client)
        group.mark_handled("orders", 0, 0)
        client.commit(message=message, asynchronous=False)
        group.assert_handled(once=True)
        group.mark_handled("orders", 0, 0)
        group.assert_handled()
        with pytest.raises(AssertionError, match="more than once"):
            group.assert_handled(once=True)
        client.commit(message=receive(client), asynchronous=False)
        with pytest.raises(AssertionError, match="offset 1 never handled"):
            group.assert_handled()

        group.assert_nothing_skipped()
        group.assert_safe_commits()
        client.commit(offsets=[TopicPartition("orders", 0, 3)], asynchronous=False)
        with pytest.raises(AssertionError, match="beyond"):
            group.assert_safe_commits()


def test_a_start_at_the_end_skips_records(kafka: Broker) -> None:
    kafka.topic("orders").produce("a")
    with polling(kafka, "a", auto_offset_reset="latest"):
        kafka.group("billing").wait_fetching(timeout=LONG)
        with pytest.raises(AssertionError, match="skipped"):
            kafka.group("billing").assert_nothing_skipped()


@pytest.mark.parametrize("strategy", ["range", "roundrobin"])
def test_balanced(kafka: Broker, strategy: str) -> None:
    group, topics = kafka.group("billing"), ["orders", "refunds"]
    kafka.topic("refunds").create(1)
    with (
        polling(kafka, "a", topics, partition_assignment_strategy=strategy),
        polling(kafka, "b", topics, partition_assignment_strategy=strategy),
    ):
        group.wait_stable(2, timeout=LONG)
        group.assert_no_double_owner()
        if strategy == "roundrobin":
            group.assert_balanced()
            group.wait_balanced(timeout=LONG)
        else:  # range gives the first partition of each topic to the same member
            with pytest.raises(AssertionError):
                group.assert_balanced()
            with pytest.raises(AssertionError, match="could move"):
                group.wait_balanced(timeout=SHORT)
            group.wait_balanced(*topics, timeout=LONG)
            group.only("orders").wait_balanced(timeout=LONG)
            with pytest.raises(ValueError, match="names of topics"):
                group.wait_balanced("orders,refunds")


@pytest.mark.parametrize("strategy", ["roundrobin", "cooperative-sticky"])
def test_sticky(kafka: Broker, strategy: str) -> None:
    group = kafka.group("billing")
    kafka.topic("wide").create(12)

    def member(name: str) -> Any:
        return polling(kafka, name, ["wide"], partition_assignment_strategy=strategy)

    with member("a"), member("b"):
        group.wait_stable(2, timeout=LONG)
        with member("c"):
            group.wait_stable(3, timeout=LONG)
            if strategy == "cooperative-sticky":
                group.assert_sticky()
            else:  # roundrobin moves 8 partitions where 4 are enough
                with pytest.raises(AssertionError):
                    group.assert_sticky()


class Broadcast(roundrobin.RoundRobinPartitionAssignor):  # type: ignore[misc]
    """A broken assignor that gives every partition to every member."""

    @classmethod
    def assign(cls, cluster: Any, members: Any) -> Any:
        assign = super().assign
        return {id: assign(cluster, {id: m})[id] for id, m in members.items()}


def test_double_owner(kafka: Broker) -> None:
    def member(name: str) -> Any:
        own = {"group_id": "billing", "partition_assignment_strategy": [Broadcast]}
        return AIOKafkaConsumer("orders", **kafka.client_kwargs(name, **own))

    async def run() -> None:
        async with member("a"), member("b"):
            await asyncio.to_thread(group.wait_stable, 2, timeout=LONG)

    group = kafka.group("billing")
    asyncio.run(run())
    with pytest.raises(AssertionError, match="orders"):
        group.assert_no_double_owner()


def test_members(kafka: Broker) -> None:
    group = kafka.group("a/b ö")  # both names need quoting
    with polling(kafka, "w?1", group_id=group.name):
        group.wait_stable(1, timeout=LONG)
        with pytest.raises(LookupError, match="nobody"):
            group.member("nobody").pause()
        with group.member("w?1").pause():
            group.member("w?1").evict()
            group.wait_stable(0, timeout=LONG)
        group.wait_stable(1, timeout=LONG)

        with group.hold("Leave") as hold, pytest.raises(AssertionError):
            hold.wait_held(timeout=SHORT)
        with group.hold("Join") as hold:
            group.rebalance()
            hold.wait_held(timeout=LONG)
        group.wait_stable(1, timeout=LONG)


def test_members_that_share_a_client_id(kafka: Broker) -> None:
    with polling(kafka, "same"), polling(kafka, "same"):
        kafka.group("billing").wait_stable(2, timeout=LONG)
        assert len(kafka.group("billing").assignment()) == 2


def test_fault(kafka: Broker) -> None:
    producer = Producer(kafka.confluent_config("p"))
    errors: list[KafkaError | None] = []

    def send() -> int | None:
        producer.produce("orders", b"x", on_delivery=lambda e, _: errors.append(e))
        assert producer.flush(LONG) == 0
        return errors[-1].code() if errors[-1] else None

    error = "MESSAGE_TOO_LARGE"
    others: list[dict[str, Any]] = [{"topic": "x"}, {"client": "x"}, {"partition": 1}]
    for other in others:
        kafka.fault("Produce", "drop", optional=True, **other)
    fault = kafka.fault("Produce", error=error, partition=0, after=1, times=1)
    assert send() is None
    with pytest.raises(AssertionError):
        fault.wait_count(timeout=SHORT)
    assert [send(), send()] == [KafkaError.MSG_SIZE_TOO_LARGE, None]
    fault.wait_count(timeout=LONG)
    with kafka.fault("Produce", error=error) as removed:
        assert send() == KafkaError.MSG_SIZE_TOO_LARGE
        removed.wait_count(timeout=LONG)
    with pytest.raises(LookupError):
        removed.wait_count(timeout=SHORT)
    removed.remove()
    with kafka.fault("Produce", "delay", delay=0.01):
        assert send() is None
    with pytest.raises(ValueError, match="Prodcue"):
        kafka.fault("Prodcue", "drop")


@pytest.mark.fakekafka("-brokers", 2)
def test_stop_and_start_a_broker(kafka: Broker) -> None:
    first, second = (b["id"] for b in kafka.get("brokers")["brokers"])
    kafka.stop_broker(second, kill=True)
    producer = Producer(kafka.confluent_config("p"))
    until(lambda: set(producer.list_topics(timeout=LONG).brokers) == {first})
    kafka.start_broker(second)
    until(lambda: set(producer.list_topics(timeout=LONG).brokers) == {first, second})


@pytest.mark.fakekafka("-brokers", 2)
def test_move_leader(kafka: Broker) -> None:
    orders, producer = kafka.topic("orders"), Producer(kafka.confluent_config("p"))
    for broker in (2, 1, 2):
        orders.move_leader(0, broker)
        producer.produce("orders", str(broker))
        assert producer.flush(LONG) == 0
        topic = producer.list_topics(timeout=LONG).topics["orders"]
        assert topic.partitions[0].leader == broker
    orders.assert_records("2", "1", "2")
    with pytest.raises(ValueError, match="there is no broker 3"):
        orders.move_leader(0, 3)


def test_lockstep_keeps_an_evicted_member_out(kafka: Broker) -> None:
    group = kafka.group("billing")
    group.lockstep()
    with polling(kafka, "a"), polling(kafka, "b"):
        group.wait_stable(2, timeout=LONG)
        group.member("a").evict()
        group.wait_stable(1, timeout=LONG)
        joins = kafka.get("wait/requests?api=JoinGroup&client=a&min=0")["count"]
        kafka.get(f"wait/requests?api=JoinGroup&client=a&min={joins + 2}&timeout=60s")
        assert list(group.assignment()) == ["b"]
        group.wait_stable(2, timeout=LONG)
