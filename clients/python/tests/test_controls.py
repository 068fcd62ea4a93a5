"""Tests the controls of coordinators, members' identities, connections and fetch sessions."""

from typing import Any

import pytest
from confluent_kafka import KafkaError, Producer
from consumers import LONG, SHORT, consumer, polling, receive, until
from fakekafka import Broker
from kafka import KafkaConsumer  # type: ignore[import-untyped]

pytestmark = pytest.mark.fakekafka("-topic", "orders:1")


def test_fence(kafka: Broker) -> None:
    group = kafka.group("billing")
    kafka.topic("orders").produce("a")
    with consumer(kafka, "a", group_instance_id="static") as client:
        receive(client)
        with pytest.raises(LookupError, match="nobody"):
            group.member("nobody").fence()
        group.member("a").fence()
        message = client.poll(LONG)
        assert message is not None and (error := message.error())
        assert error.code() == KafkaError._FATAL and "fenced" in error.str()


@pytest.mark.fakekafka("-brokers", 2)
def test_move_coordinator(kafka: Broker) -> None:
    group = kafka.group("billing")
    group.move_coordinator(1)
    with polling(kafka, "a"):
        group.wait_fetching(timeout=LONG)
        heartbeats = "wait/requests?api=Heartbeat&broker=2"
        assert kafka.get(heartbeats + "&min=0")["count"] == 0
        group.move_coordinator(2)
        kafka.get(heartbeats + "&timeout=60s")
    with pytest.raises(ValueError, match="there is no broker 3"):
        group.move_coordinator(3)
    kafka.stop_broker(1)
    with pytest.raises(AssertionError, match="^cannot move .* not running"):
        group.move_coordinator(1)


def test_reload_coordinator(kafka: Broker) -> None:
    group = kafka.group("billing")
    kafka.stop_broker(1)
    with pytest.raises(AssertionError, match="^cannot reload"):
        group.reload_coordinator()
    kafka.start_broker(1)
    with polling(kafka, "a"):
        group.wait_fetching(timeout=LONG)
        with group.hold("JoinBarrier") as hold:
            group.rebalance()
            hold.wait_held(timeout=LONG)
            lookups = "wait/requests?api=FindCoordinator&timeout=60s&min="
            before = kafka.get(f"{lookups}0")["count"]
            group.reload_coordinator()  # the waiting join gets NOT_COORDINATOR
            kafka.get(f"{lookups}{before + 1}")
        group.wait_stable(1, timeout=LONG)


@pytest.mark.parametrize("name", ["a/b ö", "instance"])
def test_drop_connections(kafka: Broker, name: str) -> None:
    own = {"bootstrap.servers": kafka.instance(name)} if name == "instance" else {}
    producer = Producer(kafka.confluent_config("a/b ö", own))

    def connections() -> int:
        """Send a record, and count the handshakes so far."""
        producer.produce("orders", b"x")
        assert producer.flush(LONG) == 0
        return int(kafka.get("wait/requests?api=ApiVersions&min=0")["count"])

    before = connections()
    assert kafka.drop_connections("other") == 0
    assert kafka.drop_connections(name) > 0
    assert connections() > before
    with pytest.raises(ValueError, match="empty"):
        kafka.drop_connections("")

    # The name of a client that connects later is no mistake.
    Producer(kafka.confluent_config("other")).list_topics(timeout=LONG)


def test_fetch_sessions(kafka: Broker) -> None:
    assert kafka.evict_all_sessions() == 0
    with pytest.raises(AssertionError, match="no session was evicted"):
        kafka.wait_sessions_reopened(timeout=LONG)

    # kafka-python is the only Python client that uses fetch sessions.
    own: dict[str, Any] = {"group_id": "billing", "enable_auto_commit": False}
    client = KafkaConsumer("orders", **kafka.client_kwargs("a", **own))

    def poll_and_list_sessions() -> list[int]:
        client.poll(20)
        return [session["id"] for session in kafka.get("sessions")["sessions"]]

    until(poll_and_list_sessions)
    with kafka.group("billing").member("a").pause():
        assert kafka.evict_all_sessions() == 1
        with pytest.raises(AssertionError, match="wanted"):
            kafka.wait_sessions_reopened(timeout=SHORT)
    until(poll_and_list_sessions)
    kafka.wait_sessions_reopened(timeout=LONG)
    client.close()
