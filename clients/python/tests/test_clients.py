"""Runs each client with the settings that the package returns."""

import asyncio
import socket
import ssl
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import fakekafka
import pytest
from aiokafka import AIOKafkaConsumer, AIOKafkaProducer  # type: ignore[import-untyped]
from aiokafka.admin import AIOKafkaAdminClient  # type: ignore[import-untyped]
from confluent_kafka import (
    Consumer,
    DeserializingConsumer,
    DeserializingShareConsumer,
    KafkaError,
    KafkaException,
    Producer,
    SerializingProducer,
    ShareConsumer,
)
from confluent_kafka.admin import AdminClient
from confluent_kafka.aio import AIOConsumer, AIOProducer
from consumers import LONG, receive, until
from fakekafka import Broker
from kafka import KafkaAdminClient, KafkaConsumer, KafkaProducer  # type: ignore[import-untyped]

SECURITY = {"plain": [], "mtls": ["-mtls"], "sasl": ["-tls", "-user", "ada:secret"]}
CONFLUENT_LOGIN = {
    "sasl.mechanism": "PLAIN",
    "sasl.username": "ada",
    "sasl.password": "secret",
}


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
    own: dict[str, Any] = dict(CONFLUENT_LOGIN) if sasl else {}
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
    assert config["auto.commit.interval.ms"] == 100
    assert "linger.ms" not in broker.confluent_config("p", {})

    kwargs = broker.client_kwargs(
        "c", group_id="g", fetch_max_wait_ms=500, bootstrap_servers="other"
    )
    assert kwargs["fetch_max_wait_ms"] == 500 and "other" not in kwargs.values()
    assert kwargs["heartbeat_interval_ms"] < 100


def test_other_classes_of_confluent_kafka(broker: Broker, sasl: bool) -> None:
    def config(**own: str) -> dict[str, Any]:
        dotted = {name.replace("_", "."): value for name, value in own.items()}
        return broker.confluent_config("c", dotted | (CONFLUENT_LOGIN if sasl else {}))

    admin = AdminClient(config())
    assert "orders" in admin.list_topics(timeout=LONG).topics
    producer = SerializingProducer(config())
    producer.produce("orders", value=b"x")
    assert producer.flush(LONG) == 0
    client = DeserializingConsumer(config(group_id="d", auto_offset_reset="earliest"))
    client.subscribe(["orders"])
    assert receive(client).value() == b"x"
    client.close()
    for share_class in (ShareConsumer, DeserializingShareConsumer):
        share = share_class(config(group_id=share_class.__name__))
        share.subscribe(["orders"])
        group = broker.group(share_class.__name__)
        until(lambda s=share, g=group: not s.poll(0.02) and g.name in groups(broker))
        share.close()

    async def run() -> None:
        async with AIOProducer(config()) as producer:
            delivery = await producer.produce("orders", value=b"y")
            await producer.flush()
            assert (await delivery).offset() == 1
        async with AIOConsumer(config(group_id="a", auto_offset_reset="earliest")) as c:
            await c.subscribe(["orders"])
            assert (await c.poll(LONG)).value() == b"x"

    asyncio.run(run())


def groups(broker: Broker) -> list[str]:
    return [g["id"] for g in broker.get("groups")["groups"] if g["member_count"]]


def test_admin_clients(broker: Broker, sasl: bool) -> None:
    kwargs = broker.client_kwargs("admin", **(LOGIN if sasl else {}))
    admin = KafkaAdminClient(**kwargs)
    assert "orders" in admin.list_topics()
    admin.close()

    async def run() -> None:
        admin = AIOKafkaAdminClient(**kwargs)
        await admin.start()
        assert "orders" in await admin.list_topics()
        await admin.close()

    asyncio.run(asyncio.wait_for(run(), LONG))


@pytest.mark.fakekafka("-mtls")
def test_own_tls_settings_for_kafka_python(kafka: Broker, tmp_path: Path) -> None:
    assert kafka.tls_dir
    ca, cert, key = (kafka.tls_dir / f"{n}.pem" for n in ("ca", "client", "client-key"))
    both = tmp_path / "both.pem"
    both.write_text(cert.read_text() + key.read_text())
    files = ("ssl_cafile", "ssl_certfile", "ssl_keyfile")  # None turns these off
    defaults = [s for s in KafkaAdminClient.DEFAULT_CONFIG.items() if s[0] not in files]
    for own in (
        *({k: v} for k, v in defaults if k.startswith(("ssl_", "sasl_"))),
        {"ssl_check_hostname": False},
        {"ssl_cafile": str(ca)},
        {"ssl_certfile": str(both)},
        {"ssl_certfile": str(both), "ssl_keyfile": None},
        {"ssl_keyfile": str(key)},
        {"ssl_certfile": str(cert), "ssl_keyfile": str(key)},
        {"ssl_context": kafka.client_kwargs("other")["ssl_context"]},
        {"security_protocol": "SSL"},
    ):
        kwargs = kafka.client_kwargs("c", **own)
        assert all(kwargs[name] == value for name, value in own.items() if value)
        admin = KafkaAdminClient(**kwargs)
        assert admin.list_topics() == [], own
        admin.close()


@pytest.mark.fakekafka("-mtls")
def test_own_tls_settings_for_confluent_kafka(kafka: Broker) -> None:
    assert kafka.tls_dir
    ca, cert, key = (kafka.tls_dir / f"{n}.pem" for n in ("ca", "client", "client-key"))
    for own in (
        {"ssl.ca.location": None, "ssl.ca.pem": ca.read_text()},
        {"ssl.ca.location": str(ca)},
        {"ssl.ca.pem": ca.read_text()},
        {"ssl.key.password": "unused"},
        {"ssl.key.password": None},
        {"ssl.key.location": str(key), "ssl.key.pem": None},
        {"ssl.key.location": str(key), "ssl.keystore.location": None},
        {"ssl.key.location": str(key)},
        {"ssl.certificate.location": str(cert)},
        {"ssl.certificate.pem": cert.read_text(), "ssl.key.pem": key.read_text()},
        {"ssl.endpoint.identification.algorithm": "none"},
        {"security.protocol": "ssl", "sasl.kerberos.service.name": "kafka"},
    ):
        config = kafka.confluent_config("c", own)
        assert all(config[name] == value for name, value in own.items() if value)
        admin = AdminClient(config)
        assert admin.list_topics(timeout=LONG).brokers, own


@pytest.mark.parametrize("empty", [None, ""])
def test_empty_tls_setting_is_not_filled_in(empty: str | None) -> None:
    broker = Broker("127.0.0.1:1", "", tls_dir=Path("tls"))
    identity = {"ssl.certificate.location", "ssl.key.location"}
    for name, added in {
        "ssl.ca.location": identity,
        "ssl.ca.pem": identity,
        "ssl.certificate.location": {"ssl.ca.location"},
        "ssl.certificate.pem": {"ssl.ca.location"},
        "ssl.key.location": {"ssl.ca.location"},
        "ssl.key.pem": {"ssl.ca.location"},
        "ssl.keystore.location": {"ssl.ca.location"},
        "ssl_cafile": {"ssl_certfile", "ssl_keyfile"},
        "ssl_certfile": {"ssl_cafile"},
        "ssl_keyfile": {"ssl_cafile"},
    }.items():
        own = {name: empty}
        is_dotted = "." in name
        config = (
            broker.confluent_config("c", own)
            if is_dotted
            else broker.client_kwargs("c", **own)
        )
        assert config.pop(name) == empty
        assert {n for n in config if n.startswith("ssl")} == added, name


@pytest.mark.parametrize(
    ("flag", "name", "connects"),
    [
        ("-tls", "ssl.certificate.location", True),
        ("-tls", "ssl.key.location", True),
        ("-mtls", "ssl.certificate.location", False),
        ("-mtls", "ssl.key.location", False),
        ("-tls", "ssl.ca.location", False),
    ],
)
def test_confluent_kafka_without_a_file(flag: str, name: str, connects: bool) -> None:
    errors: list[KafkaError] = []
    with fakekafka.start(flag) as broker:
        own = {name: None, "error_cb": errors.append}
        client = Producer(broker.confluent_config("c", own))
        if connects:
            assert client.list_topics(timeout=LONG).brokers
        else:
            until(lambda: client.poll(0.02) and any("SSL" in e.str() for e in errors))
            with pytest.raises(KafkaException):
                client.list_topics(timeout=0.2)


@pytest.mark.fakekafka("-tls")
def test_user_can_give_each_setting_that_we_give(kafka: Broker) -> None:
    mine = object()
    for own in ({}, {"group.id": "g", "enable.auto.commit": False}):
        for name in kafka.confluent_config("c", own):
            value = kafka.confluent_config("c", own | {name: mine})[name]
            assert (value is mine) != (name in ("bootstrap.servers", "client.id")), name
    for name in kafka.client_kwargs("c", group_id="g"):
        value = kafka.client_kwargs("c", **{"group_id": "g", name: mine})[name]
        assert (value is mine) != (name in ("bootstrap_servers", "client_id")), name
    assert kafka.client_kwargs("")["client_id"] == ""
    assert kafka.client_kwargs(client_id="c")["client_id"] == "c"
    assert "heartbeat.interval.ms" in kafka.confluent_config("c", own)
