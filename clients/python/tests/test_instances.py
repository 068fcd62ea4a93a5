"""Tests Instance with services that get only an address and keep their default settings."""

import asyncio
from collections.abc import Callable, Iterator
from contextlib import ExitStack, suppress
from threading import Event, Thread
from typing import Any

import pytest
from aiokafka import AIOKafkaConsumer  # type: ignore[import-untyped]
from confluent_kafka import Consumer, Producer
from consumers import LONG, SHORT, polling, until
from fakekafka import Broker, Instance, _guards
from kafka import KafkaConsumer, KafkaProducer  # type: ignore[import-untyped]

pytestmark = pytest.mark.fakekafka("-topic", "orders:4")

Client = Callable[[str, Event], None]


def confluent(bootstrap: str, stop: Event) -> None:
    consumer = Consumer({"bootstrap.servers": bootstrap, "group.id": "billing"})
    consumer.subscribe(["orders"])
    while not stop.is_set():
        consumer.poll(0.1)
    consumer.close()


def kafka_python(bootstrap: str, stop: Event) -> None:
    consumer = KafkaConsumer("orders", bootstrap_servers=bootstrap, group_id="billing")
    # A leader without metadata assigns nothing, and then starts extra rebalances.
    assert consumer.partitions_for_topic("orders")
    while not stop.is_set():
        # kafka-python repeats a join that ends between two polls. So a poll is
        # longer than a rebalance, which takes one heartbeat interval of 3 s.
        consumer.poll(4000)
    consumer.close()


class Service:
    """Runs two consumers."""

    def __init__(self, client: Client, bootstrap: str) -> None:
        self._stop = Event()
        arguments = (bootstrap, self._stop)
        self._threads = [Thread(target=client, args=arguments) for _ in range(2)]
        for thread in self._threads:
            thread.start()

    def stop(self) -> None:
        self._stop.set()
        for thread in self._threads:
            thread.join()


@pytest.fixture
def run(kafka: Broker) -> Iterator[Callable[[Client, str], Service]]:
    with ExitStack() as services:

        def start(client: Client, bootstrap: str) -> Service:
            service = Service(client, bootstrap)
            services.callback(service.stop)
            return service

        yield start


def generation(kafka: Broker) -> int:
    return int(kafka.get("groups/billing")["epoch"])


@pytest.mark.parametrize("client", [confluent, kafka_python])
def test_rolling_restart(
    kafka: Broker, run: Callable[[Client, str], Service], client: Client
) -> None:
    group = kafka.group("billing")
    group.lockstep()
    a, b = kafka.instance("a"), kafka.instance("b")
    first = run(client, a.bootstrap)
    run(client, b.bootstrap)
    group.wait_stable(4, timeout=LONG)
    halves = {"a": {"orders": [0, 1]}, "b": {"orders": [2, 3]}}
    group.wait_assignment(halves, timeout=LONG)
    before = generation(kafka)

    with pytest.raises(AssertionError, match="it still has 2 members"):
        group.assert_left("a")
    with a.stopping():
        first.stop()
    group.assert_left("a")
    group.wait_assignment({"b": {"orders": [0, 1, 2, 3]}}, timeout=LONG)
    assert generation(kafka) == before + 1

    assert kafka.instance("a").bootstrap == a.bootstrap
    run(client, a.bootstrap)
    group.wait_stable(4, timeout=LONG)
    group.wait_assignment(halves, timeout=LONG)
    assert generation(kafka) == before + 2


def test_aiokafka(kafka: Broker) -> None:
    def consumer(bootstrap: str) -> Any:
        own = {"bootstrap_servers": bootstrap, "group_id": "billing"}
        return AIOKafkaConsumer("orders", **own)

    async def main() -> None:
        group = kafka.group("billing").aio
        await group.lockstep()
        a, b = await kafka.aio.instance("a"), await kafka.aio.instance("b")
        clients = [consumer(i.bootstrap) for i in (a, a, b)]
        await group.expect_members(3)  # start returns only after the join
        await asyncio.wait_for(asyncio.gather(*(c.start() for c in clients)), LONG)
        await group.wait_stable(3, timeout=LONG)
        before = generation(kafka)

        async with a.aio.stopping():
            await clients[0].stop()
            assert len(await group.assignment()) == 3
            await clients[1].stop()
        await group.wait_assignment({"b": {"orders": [0, 1, 2, 3]}}, timeout=LONG)
        assert generation(kafka) == before + 1

        await b.aio.crash()
        await kafka.aio.fast_forward(46)
        await group.wait_stable(0, timeout=LONG)
        with suppress(TimeoutError):  # it retries its last commit forever
            await asyncio.wait_for(clients[2].stop(), SHORT)

    asyncio.run(main())


def test_controls_reach_all_members_of_an_instance(kafka: Broker) -> None:
    group = kafka.group("billing")
    group.lockstep()
    a, b = kafka.instance("a"), kafka.instance("b")
    with ExitStack() as clients:
        for instance in (a, a, b):
            own = {"bootstrap_servers": instance.bootstrap}
            clients.enter_context(polling(kafka, "x", **own))
        group.wait_stable(3, timeout=LONG)
        group.member("a").evict()
        group.wait_assignment({"b": {"orders": range(4)}}, timeout=LONG)
        group.wait_stable(3, timeout=LONG)
        with group.member("a").pause():
            kafka.fast_forward(46)
            group.wait_assignment({"b": {"orders": range(4)}}, timeout=LONG)
        group.wait_stable(3, timeout=LONG)


def test_crash_and_restart(kafka: Broker) -> None:
    group, a = kafka.group("billing"), kafka.instance("a")
    with polling(kafka, "x", bootstrap_servers=a.bootstrap):
        group.wait_stable(1, timeout=LONG)
        a.crash()
    assert list(group.assignment()) == ["a"]  # its close could not leave
    again = kafka.instance("a")
    assert again.bootstrap != a.bootstrap and group.assignment() == {}
    with pytest.raises(AssertionError, match="a was evicted instead of leaving"):
        group.assert_left("a")
    with polling(kafka, "x", bootstrap_servers=again.bootstrap):
        group.wait_assignment({"a": {"orders": range(4)}}, timeout=LONG)


@pytest.mark.parametrize("end", ["restart", "resume", "release"])
def test_a_pause_may_end_inside_its_block(kafka: Broker, end: str) -> None:
    group, a = kafka.group("billing"), kafka.instance("a")
    with polling(kafka, "x", bootstrap_servers=a.bootstrap):
        group.wait_stable(1, timeout=LONG)
        with group.member("a").pause():
            if end == "restart":
                a.crash()
                kafka.instance("a")
            elif end == "resume":
                group.member("a").resume()
            else:
                kafka.post("release")
        assert not any(kafka._api.effects.undo)  # or a fixture's would prevent a reset
        with pytest.raises(AssertionError, match="not paused"):
            group.member("a").resume()


def test_a_blocking_fast_forward_may_expire_a_crashed_instance(
    kafka: Broker, monkeypatch: pytest.MonkeyPatch
) -> None:
    async def main() -> None:
        other = asyncio.create_task(asyncio.Event().wait())
        kafka.fast_forward(46)
        other.cancel()

    monkeypatch.setattr(_guards, "_WAITED_SECONDS", 0)
    group, a = kafka.group("billing"), kafka.instance("a")
    with polling(kafka, "x", bootstrap_servers=a.bootstrap):
        group.wait_stable(1, timeout=LONG)
        a.crash()
        asyncio.run(main())
        assert group.assignment() == {}


def test_a_crash_without_a_connection_counts_until_a_restart_connects(
    kafka: Broker, recwarn: pytest.WarningsRecorder
) -> None:
    a = kafka.instance("a")
    with polling(kafka, "x"):
        kafka.group("billing").wait_stable(1, timeout=LONG)
        a.crash()
        kafka.instance("later").crash()  # the consumer cannot be its own
    (diagnosis,) = kafka.get("diagnoses")["diagnoses"]
    assert diagnosis["kind"] == "unconnected-process"
    assert "instance's own bootstrap address" in diagnosis["message"]
    with pytest.raises(AssertionError, match="instance's own bootstrap address"):
        kafka.get("check/faults")

    producer = Producer({"bootstrap.servers": kafka.instance("a").bootstrap})
    producer.list_topics(timeout=LONG)
    assert kafka.get("diagnoses")["diagnoses"] == []
    assert not recwarn.list


def test_an_exception_ends_the_stop(kafka: Broker) -> None:
    a = kafka.instance("a")
    with pytest.raises(AssertionError, match='"a" is starting'):
        kafka.wait_idle(timeout=0)
    with pytest.raises(KeyError), a.stopping():
        raise KeyError
    kafka.wait_idle(timeout=0)


@pytest.mark.fakekafka("-brokers", 2, "-tls", "-user", "alice:secret")
def test_settings_keep_the_address_of_an_instance(kafka: Broker) -> None:
    a = kafka.instance("a")
    producer = Producer(
        kafka.confluent_config(
            "x",
            {
                "bootstrap.servers": a.bootstrap,
                "sasl.mechanism": "PLAIN",
                "sasl.username": "alice",
                "sasl.password": "secret",
            },
        )
    )
    producer.produce("orders", b"1")
    assert producer.flush(LONG) == 0
    other = KafkaProducer(
        **kafka.client_kwargs(
            "y",
            bootstrap_servers=a.bootstrap.split(","),
            sasl_mechanism="PLAIN",
            sasl_plain_username="alice",
            sasl_plain_password="secret",
        )
    )
    other.send("orders", b"2").get(timeout=LONG)
    other.close()
    assert kafka.get("wait/requests?api=Produce&client=a")["count"] == 2


SPELLINGS: dict[str, Callable[[Instance], object]] = {
    "instance": lambda a: a,
    "instance in a list": lambda a: [a],
    "localhost": lambda a: a.bootstrap.replace("127.0.0.1", "localhost"),
    "IPv6": lambda a: a.bootstrap.replace("127.0.0.1", "[::1]"),
    "scheme": lambda a: "PLAINTEXT://" + a.bootstrap,
    "URLs": lambda a: [f"kafka://{address}/" for address in a.bootstrap.split(",")],
    "spaces": lambda a: f" {a.bootstrap.replace(',', ' , ')}\n",
    "no comma": lambda a: a.bootstrap.replace(",", " "),
    "trailing comma": lambda a: a.bootstrap + ",",
    "set": lambda a: set(a.bootstrap.split(",")),
    "bytes": lambda a: a.bootstrap.encode(),
    "beside another address": lambda a: "kafka.invalid:9092," + a.bootstrap,
}


@pytest.mark.fakekafka("-brokers", 2)
@pytest.mark.parametrize("spelling", SPELLINGS)
def test_spellings_of_an_address(kafka: Broker, spelling: str) -> None:
    a, _ = kafka.instance("a"), kafka.instance("b")
    given = SPELLINGS[spelling](a)
    config = kafka.confluent_config("x", {"bootstrap.servers": given})
    for servers in (
        config["bootstrap.servers"],
        kafka.confluent_config("x", {"metadata.broker.list": given})[
            "bootstrap.servers"
        ],
        kafka.client_kwargs("x", bootstrap_servers=given)["bootstrap_servers"],
    ):
        assert sorted(servers.split(",")) == sorted(a.bootstrap.split(","))
    producer = Producer(config)
    producer.produce("orders", b"1")
    assert producer.flush(LONG) == 0
    assert kafka.get("wait/requests?api=Produce&client=a")["count"] == 1


def test_other_addresses_are_replaced(kafka: Broker) -> None:
    a = kafka.instance("a")
    for given in (None, "", [], "localhost", "localhost:9092", a.bootstrap + "0"):
        kwargs = kafka.client_kwargs("x", bootstrap_servers=given)
        assert kwargs["bootstrap_servers"] == kafka.bootstrap


def test_invalid_names(kafka: Broker) -> None:
    for name in ("", "a\n", "n" * 256):
        with pytest.raises(ValueError, match="name"):
            kafka.instance(name)
    odd = [kafka.instance(name) for name in ("..", "a/crash", "stop", "lockstep")]
    assert len({instance.bootstrap for instance in odd}) == len(odd)
    assert not any(kafka._api.effects.undo)
    kafka.reset()
    with pytest.raises(LookupError, match="reset"):
        odd[0].crash()


def test_admit(kafka: Broker) -> None:
    group = kafka.group("billing")
    group.lockstep()
    with polling(kafka, "a"), polling(kafka, "b"):
        until(lambda: len(kafka.get("cluster")["waiting_clients"]) == 2)
        group.admit("b")
        group.wait_stable(1, timeout=LONG)
        assert list(group.assignment()) == ["b"]
        group.wait_stable(2, timeout=LONG)
    with pytest.raises(ValueError):
        group.admit()


def test_only(kafka: Broker) -> None:
    group = kafka.group("billing")
    kafka.topic("changelog").create(1)
    kafka.topic("changelog").produce("never committed")
    with polling(kafka, "a", ["orders", "changelog"]):
        group.only("orders").wait_lag(timeout=LONG)
        with pytest.raises(AssertionError, match="changelog"):
            group.wait_lag(timeout=SHORT)
        with pytest.raises(AssertionError, match="changelog"):
            group.only("orders", "changelog").wait_lag(timeout=SHORT)
    for topics in ((), ("",), ("a,b",)):
        with pytest.raises(ValueError):
            group.only(*topics)


def test_a_group_wait_sends_only_the_callers_timeout(
    kafka: Broker, monkeypatch: pytest.MonkeyPatch
) -> None:
    paths: list[str] = []

    def send(method: str, path: str, body: object) -> tuple[int, None]:
        paths.append(path)
        return 200, None

    group = kafka.group("g")
    with monkeypatch.context() as patch:
        patch.setattr(kafka._api, "send", send)
        for limit in ({}, {"timeout": 0}):
            group.wait_stable(1, **limit)
            group.wait_fetching(**limit)
            group.wait_lag(**limit)
            group.wait_committed("orders", 0, 1, **limit)
            group.wait_assignment({}, **limit)
    assert ["timeout=0s" in path for path in paths] == [False] * 5 + [True] * 5
    assert not any("timeout" in path for path in paths[:5])
