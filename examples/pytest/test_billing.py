"""Gives the broker a topic, produces an order, and waits until the worker has committed."""

import pytest
from fakekafka import Broker

from worker import Worker


@pytest.mark.fakekafka("-topic", "orders:6")
def test_worker_handles_an_order(kafka: Broker) -> None:
    kafka.topic("orders").produce("order 1")
    billing = kafka.group("billing")
    worker = Worker(kafka.confluent_config("worker", Worker.CONFIG))
    with worker:
        billing.wait_stable(1, timeout=30)
        billing.wait_lag(0, timeout=30)
    assert worker.handled == [b"order 1"]
    billing.assert_safe_commits()
