"""The application under test: a consumer that commits each order after handling it."""

from threading import Event, Thread
from typing import Any, ClassVar

from confluent_kafka import Consumer


class Worker(Thread):
    """Consumes orders in the group billing while its with block runs."""

    CONFIG: ClassVar[dict[str, Any]] = {
        "group.id": "billing",
        "auto.offset.reset": "earliest",
        "enable.auto.commit": False,
    }

    def __init__(self, config: dict[str, Any]) -> None:
        super().__init__()
        self.handled: list[bytes | None] = []
        self._stopping = Event()
        self._consumer = Consumer(config)

    def run(self) -> None:
        self._consumer.subscribe(["orders"])
        while not self._stopping.is_set():
            message = self._consumer.poll(0.1)
            if message is not None and message.error() is None:
                self.handled.append(message.value())
                self._consumer.commit(message=message)
        self._consumer.close()

    def __enter__(self) -> None:
        self.start()

    def __exit__(self, *_: object) -> None:
        self._stopping.set()
        self.join()
