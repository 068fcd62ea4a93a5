"""Clients for the tests. The consumers are in the group billing."""

import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from threading import Event, Thread
from typing import Any

from confluent_kafka import Consumer, Message, Producer
from fakekafka import Broker

LONG = 60.0
"""The timeout of a wait that must pass."""
SHORT = 0.05
"""The timeout of a wait that must fail."""


@contextmanager
def consumer(
    kafka: Broker, name: str, topics: Sequence[str] = ("orders",), **own: Any
) -> Iterator[Consumer]:
    """Subscribe. An underscore in a setting's name stands for a dot."""
    config = {
        "group.id": "billing",
        "auto.offset.reset": "earliest",
        "enable.auto.commit": False,
    } | {key.replace("_", "."): value for key, value in own.items()}
    client = Consumer(kafka.confluent_config(name, config))
    client.subscribe(list(topics))
    try:
        yield client
    finally:
        client.close()


@contextmanager
def polling(
    kafka: Broker, name: str, topics: Sequence[str] = ("orders",), **own: Any
) -> Iterator[Consumer]:
    """Subscribe, and poll in a thread that discards the records."""
    stop = Event()
    with consumer(kafka, name, topics, **own) as client:

        def poll() -> None:
            while not stop.is_set():
                client.poll(0.02)

        thread = Thread(target=poll)
        thread.start()
        try:
            yield client
        finally:
            stop.set()
            thread.join()


def write_aborted(kafka: Broker) -> None:
    """Write the record "aborted" to orders in a transaction, and abort that."""
    producer = Producer(kafka.confluent_config("p", {"transactional.id": "t"}))
    producer.init_transactions(LONG)
    producer.begin_transaction()
    producer.produce("orders", b"aborted")
    assert producer.flush(LONG) == 0
    producer.abort_transaction(LONG)


def receive(client: Consumer) -> Message:
    message = client.poll(LONG)
    assert message is not None and message.error() is None
    return message


def until(condition: Callable[[], object]) -> None:
    deadline = time.monotonic() + LONG
    while not condition():
        assert time.monotonic() < deadline
        time.sleep(0.01)
