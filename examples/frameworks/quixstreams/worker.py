"""Writes a numbered invoice to the topic "out" for each order in the topic "in".

Bug: the default guarantee is at-least-once, so a crash before the next checkpoint sends
invoices twice. With --fixed, the invoices, the state and the offsets are one transaction.
"""

import os
import sys
from pathlib import Path
from typing import Any

from quixstreams import Application, State


def invoice(order: dict[str, Any], state: State[str, int]) -> dict[str, Any]:
    number = state.get("invoices", 0) + 1  # the state belongs to the record's key
    state.set("invoices", number)
    return {"order": order["id"], "number": number, "total": order["cents"] / 100}


def main(fixed: bool) -> None:
    app = Application(
        broker_address=os.environ["KAFKA_BOOTSTRAP_SERVERS"],
        consumer_group="invoicing",
        auto_offset_reset="earliest",
        state_dir=Path(os.environ["FAKEKAFKA_RUN_DIR"], "state"),
        processing_guarantee="exactly-once" if fixed else "at-least-once",
    )
    orders = app.dataframe(app.topic("in"))
    orders.apply(invoice, stateful=True).to_topic(app.topic("out"))
    app.run()


if __name__ == "__main__":
    main("--fixed" in sys.argv)
