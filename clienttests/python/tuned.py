"""Runs a client whose keyword arguments are the JSON object SETTINGS.

    tuned.py kafka-python SETTINGS           reads "orders" in the group "billing", and commits
    tuned.py aiokafka SETTINGS               does the same with aiokafka
    tuned.py producer SETTINGS TOPIC         sends one record with kafka-python
    tuned.py confluent-kafka SETTINGS TOPIC  does the same with confluent-kafka

KAFKA_BOOTSTRAP_SERVERS has the address.
"""

import asyncio
import json
import os
import sys
from typing import Any


def consume(settings: dict[str, Any]) -> None:
    from kafka import KafkaConsumer

    consumer = KafkaConsumer("orders", group_id="billing", **settings)
    for _ in consumer:
        consumer.commit()


async def consume_with_aiokafka(settings: dict[str, Any]) -> None:
    from aiokafka import AIOKafkaConsumer

    async with AIOKafkaConsumer("orders", group_id="billing", **settings) as consumer:
        async for _ in consumer:
            await consumer.commit()


def produce(settings: dict[str, Any], topic: str) -> None:
    from kafka import KafkaProducer

    settings["api_version"] = tuple(settings["api_version"])
    producer = KafkaProducer(**settings)
    producer.send(topic, b"hello").get()
    producer.close()


def produce_with_librdkafka(settings: dict[str, Any], topic: str) -> None:
    from confluent_kafka import Producer

    settings["bootstrap.servers"] = settings.pop("bootstrap_servers")
    producer = Producer(settings)
    producer.produce(topic, b"hello")
    while producer.flush(0.1):  # a longer call would delay the handling of a signal
        pass


def main() -> None:
    settings = json.loads(sys.argv[2])
    settings["bootstrap_servers"] = os.environ["KAFKA_BOOTSTRAP_SERVERS"]
    if sys.argv[1] == "producer":
        produce(settings, sys.argv[3])
    elif sys.argv[1] == "confluent-kafka":
        produce_with_librdkafka(settings, sys.argv[3])
    elif sys.argv[1] == "aiokafka":
        asyncio.run(consume_with_aiokafka(settings))
    else:
        consume(settings)


main()
