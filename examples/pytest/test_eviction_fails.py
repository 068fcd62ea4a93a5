"""Checks that the test in test_eviction.py fails when the worker is broken."""

from typing import Any

import pytest
from fakekafka import Broker

import test_eviction
from worker import Worker


class Forgetful(list[bytes | None]):
    """Drops the order of one partition."""

    def append(self, order: bytes | None) -> None:
        if order != b"order 3":
            super().append(order)


class LossyWorker(Worker):
    """Commits an order that it has not handled."""

    def __init__(self, config: dict[str, Any]) -> None:
        super().__init__(config)
        self.handled = Forgetful()


def test_lost_order_is_found(kafka: Broker, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(test_eviction, "Worker", LossyWorker)
    with pytest.raises(AssertionError, match="in the right set:\n.*order 3"):
        test_eviction.test_survivor_takes_over(kafka)
