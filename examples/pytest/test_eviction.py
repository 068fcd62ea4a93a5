"""Evicts a member and checks that the other takes over its partitions."""

from fakekafka import Broker

from worker import Worker


def test_survivor_takes_over(kafka: Broker) -> None:
    orders, billing = kafka.topic("orders"), kafka.group("billing")
    orders.create(partitions=4)
    survivor = Worker(kafka.confluent_config("survivor", Worker.CONFIG))
    victim = Worker(kafka.confluent_config("victim", Worker.CONFIG))
    with survivor, victim:
        billing.wait_stable(2, timeout=30)
        billing.assert_balanced()

        # Without the pause, the evicted client would join again at once.
        with billing.member("victim").pause():
            billing.member("victim").evict()
            billing.wait_assignment({"survivor": {"orders": range(4)}}, timeout=30)

            for partition in range(4):
                orders.produce(f"order {partition}", partition=partition)
            billing.wait_lag(0, timeout=30)

            assert set(survivor.handled) == {b"order %d" % p for p in range(4)}
            assert victim.handled == []
