"""Forwards the topic "in" to the topic "out".

Bug: without --flush it commits while its results are still in the producer's buffer.
"""

import os
import signal
import sys
import threading

from kafka import KafkaConsumer, KafkaProducer  # type: ignore


def main(flush: bool) -> None:
    stop = threading.Event()
    signal.signal(signal.SIGTERM, lambda *_: stop.set())
    brokers = os.environ["KAFKA_BOOTSTRAP_SERVERS"].split(",")
    producer = KafkaProducer(bootstrap_servers=brokers, acks="all", linger_ms=2000)
    consumer = KafkaConsumer(
        "in",
        bootstrap_servers=brokers,
        group_id="g",
        auto_offset_reset="earliest",
        enable_auto_commit=False,
        fetch_max_wait_ms=50,
    )
    # kafka-python 3.0 can drop its assignment if a poll times out during a rejoin for
    # new metadata. Loading the metadata first avoids that rejoin.
    consumer.partitions_for_topic("in")
    while not stop.is_set():
        sent = [
            producer.send("out", key=record.key, value=record.value)
            for batch in consumer.poll(timeout_ms=500).values()
            for record in batch
        ]
        if flush:
            producer.flush()
            for result in sent:
                result.get()
        if sent:
            consumer.commit()
    producer.flush()
    producer.close()
    consumer.close()


if __name__ == "__main__":
    main("--flush" in sys.argv)
