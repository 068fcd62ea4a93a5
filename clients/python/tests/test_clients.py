"""Runs each client with the settings that the package returns."""

import asyncio
import socket
import ssl
from collections.abc import Iterator
from typing import Any

import fakekafka
import pytest
from aiokafka import AIOKafkaConsumer, AIOKafkaProducer  # type: ignore[import-untyped]
from confluent_kafka import Consumer, Producer
from consumers import LONG, receive
from fakekafka import Broker
from kafka import KafkaConsumer, KafkaProducer  # type: ignore[import-untyped]

SECURITY = {"plain": [], "mtls": ["-mtls"], "sasl": ["-tls", "-user", "ada:secret"]}


@pytest.fixture(params=SECURITY)
def broker(request: pytest.FixtureRequest) -> Iterator[Broker]:
    with fakekafka.start("-topic", "orders:1", *SECURITY[request.param]) as started:
        yield started


@pytest.fixture
def sasl(request: pytest.FixtureRequest) -> bool:
    return bool(request.node.callspec.params["broker"] == "sasl")


@pytest.mark.parametrize("protocol", ["classic", "consumer"])
def test_confluent_kafka(
    broker: Broker, sasl: bool, protocol: str, capfd: pytest.CaptureFixture[str]
) -> None:
    login = {
        "sasl.mechanism": "PLAIN",
        "sasl.username": "ada",
        "sasl.password": "secret",
    }
    own: dict[str, Any] = login if sasl else {}
    producer = Producer(broker.confluent_config("p", own))
    producer.produce("orders", b"x")
    assert producer.flush(LONG) == 0
    own |= {
        "group.id": "g",
        "group.protocol": protocol,
        "auto.offset.reset": "earliest",
    }
    client = Consumer(broker.confluent_config("c", own))
    client.subscribe(["orders"])
    assert receive(client).value() == b"x"
    broker.group("g").wait_lag(timeout=LONG)
    assert broker.group("g").assignment() == {"c": {"orders": [0]}}
    client.close()
    assert "CONFWARN" not in capfd.readouterr().err


LOGIN = {
    "sasl_mechanism": "PLAIN",
    "sasl_plain_username": "ada",
    "sasl_plain_password": "secret",
}
GROUP = {"group_id": "g", "auto_offset_reset": "earliest"}


def test_kafka_python(broker: Broker, sasl: bool) -> None:
    own = LOGIN if sasl else {}
    producer = KafkaProducer(**broker.client_kwargs("p", **own))
    producer.send("orders", b"x").get(LONG)
    producer.close()
    client = KafkaConsumer("orders", **broker.client_kwargs("c", **own, **GROUP))
    assert next(client).value == b"x"
    assert broker.group("g").assignment() == {"c": {"orders": [0]}}
    client.close()


def test_aiokafka(broker: Broker, sasl: bool) -> None:
    own = LOGIN if sasl else {}

    async def run() -> None:
        async with AIOKafkaProducer(**broker.client_kwargs("p", **own)) as producer:
            await producer.send_and_wait("orders", b"x")
        kwargs = broker.client_kwargs("c", **own, **GROUP)
        async with AIOKafkaConsumer("orders", **kwargs) as client:
            assert (await client.getone()).value == b"x"
            await asyncio.to_thread(broker.group("g").wait_lag, timeout=LONG)
            assert broker.group("g").assignment() == {"c": {"orders": [0]}}

    asyncio.run(asyncio.wait_for(run(), LONG))


@pytest.mark.fakekafka("-tls")
def test_certificates_pass_the_strict_checks_of_python_3_13(kafka: Broker) -> None:
    context = kafka.client_kwargs("c")["ssl_context"]
    context.verify_flags |= ssl.VERIFY_X509_STRICT
    host, port = kafka.bootstrap.rsplit(":", 1)
    with (
        socket.create_connection((host, int(port))) as plain,
        context.wrap_socket(plain, server_hostname=host) as secure,
    ):
        assert secure.getpeercert()


def test_own_settings_stay_except_for_the_addresses() -> None:
    broker = Broker("127.0.0.1:1", "")
    own = {"group.id": "g", "heartbeat.interval.ms": 3000}
    addresses = {"bootstrap.servers": "other", "metadata.broker.list": "other"}
    config = broker.confluent_config("c", own | addresses)
    assert config.items() >= own.items() and "other" not in config.values()
    assert config["auto.commit.interval.ms"] < 100
    assert "linger.ms" not in broker.confluent_config(
        "p", {"queue.buffering.max.ms": 9}
    )

    kwargs = broker.client_kwargs(
        "c", group_id="g", fetch_max_wait_ms=500, bootstrap_servers="other"
    )
    assert kwargs["fetch_max_wait_ms"] == 500 and "other" not in kwargs.values()
    assert kwargs["heartbeat_interval_ms"] < 100
