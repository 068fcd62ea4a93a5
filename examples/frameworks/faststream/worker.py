"""Writes an invoice to the topic "out" for each order in the topic "in".

Bug: the default policy, ACK_FIRST, commits on a timer whatever the consumer has read,
even if its invoice is not yet written. With --fixed, an order is committed after its
handler has returned, and is read again if the handler fails.
"""

import asyncio
import os
import sys

from faststream import AckPolicy, FastStream
from faststream.kafka import KafkaBroker
from pydantic import BaseModel

policy = AckPolicy.NACK_ON_ERROR if "--fixed" in sys.argv else AckPolicy.ACK_FIRST
broker = KafkaBroker(os.environ["KAFKA_BOOTSTRAP_SERVERS"].split(","))


class Order(BaseModel):
    id: str
    cents: int


class Invoice(BaseModel):
    order: str
    total: float


@broker.subscriber(
    "in", group_id="invoicing", auto_offset_reset="earliest", ack_policy=policy
)
async def invoice(order: Order) -> None:
    await broker.publish(Invoice(order=order.id, total=order.cents / 100), "out")


if __name__ == "__main__":
    asyncio.run(FastStream(broker).run())
