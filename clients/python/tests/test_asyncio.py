"""Uses the package on an event loop that also runs the application's consumers."""

import asyncio
import inspect
import socket
import threading
import time
from typing import Any

import pytest
from aiokafka import AIOKafkaConsumer  # type: ignore[import-untyped]
from consumers import LONG, SHORT, polling
from fakekafka import Broker

pytestmark = pytest.mark.fakekafka("-topic", "orders:2")


def member(kafka: Broker, name: str) -> Any:
    own = {"group_id": "billing", "enable_auto_commit": False}
    return AIOKafkaConsumer("orders", **kafka.client_kwargs(name, **own))


def test_every_call_of_the_broker_is_awaitable(kafka: Broker) -> None:
    immediate = {"topic", "group", "member", "fault", "hold", "only"}
    immediate |= {"confluent_config", "client_kwargs"}
    fault = kafka.fault("Produce", "drop", optional=True)
    for handle in (kafka, kafka.topic("t"), kafka.group("g"), fault):
        methods = inspect.getmembers(type(handle), inspect.isfunction)
        names = {name for name, _ in methods if not name.startswith("_")}
        assert set(vars(handle.aio)) == names - immediate
        assert all(map(inspect.iscoroutinefunction, vars(handle.aio).values()))


def test_only_the_paused_member_expires(kafka: Broker) -> None:
    async def run() -> None:
        group = kafka.group("billing")
        async with member(kafka, "hung"), member(kafka, "healthy"):
            await group.aio.wait_stable(2, timeout=LONG)
            with group.member("hung").pause():
                await kafka.aio.fast_forward(46)
                only = {"healthy": {"orders": [0, 1]}}
                await group.aio.wait_assignment(only, timeout=LONG)
                events = kafka.get("timeline")["events"]
        assert [e["client_id"] for e in events if e["kind"] == "expired"] == ["hung"]

    asyncio.run(run())


def test_blocking_fast_forward_reports_a_healthy_member(kafka: Broker) -> None:
    async def run() -> None:
        group = kafka.group("billing")
        async with member(kafka, "hung"), member(kafka, "healthy"):
            await group.aio.wait_stable(2, timeout=LONG)
            # The broker either fails the call or expires the member.
            with (
                group.member("hung").pause(),
                pytest.raises((RuntimeError, AssertionError)) as error,
            ):
                kafka.fast_forward(46)
        assert "await broker.aio.fast_forward(" in str(error.value)
        assert "healthy" in str(error.value)

    asyncio.run(run())


def test_blocking_fast_forward_works_for_clients_in_threads(kafka: Broker) -> None:
    async def run() -> None:
        other = asyncio.create_task(asyncio.Event().wait())
        group = kafka.group("billing")
        with polling(kafka, "hung"), polling(kafka, "healthy"):
            group.wait_stable(2, timeout=LONG)
            with group.member("hung").pause():
                kafka.fast_forward(46)
                group.wait_assignment({"healthy": {"orders": [0, 1]}}, timeout=LONG)
        other.cancel()

    asyncio.run(run())


def test_only_a_blocking_wait_on_a_loop_names_aio(kafka: Broker) -> None:
    orders = kafka.topic("orders")

    async def run() -> None:
        with pytest.raises(AssertionError, match=r"await topic\.aio\.wait_records\("):
            orders.wait_records("x", timeout=SHORT)
        with pytest.raises(AssertionError, match=r"await broker\.aio\.get\("):
            kafka.get("groups/g/wait/stable?members=1&timeout=1ms")
        with pytest.raises(AssertionError, match="^(?!.*aio)"):
            await orders.aio.wait_records("x", timeout=SHORT)
        with pytest.raises(AssertionError, match="^(?!.*aio)"):
            orders.assert_records("x")
        with pytest.raises(AssertionError, match="^(?!.*aio)"):
            kafka.group("await").assert_balanced()

    asyncio.run(run())
    with pytest.raises(AssertionError, match="^(?!.*aio)"):
        orders.wait_records("x", timeout=SHORT)


def test_waits_run_together(kafka: Broker) -> None:
    async def run() -> None:
        orders = kafka.topic("orders").aio
        values = [
            str(n) for n in range(50)
        ]  # more than the loop's executor has threads
        waits = [
            orders.wait_records(v, expect="at_least_once", timeout=LONG) for v in values
        ]
        *results, _ = await asyncio.gather(*waits, orders.produce(*values))
        assert [records[0].value for records in results] == [v.encode() for v in values]

    asyncio.run(run())


def test_cancelled_wait_ends(kafka: Broker) -> None:
    async def run() -> None:
        before = set(threading.enumerate())
        wait = asyncio.create_task(kafka.topic("orders").aio.wait_count(1, timeout=600))
        await asyncio.sleep(SHORT)
        (thread,) = set(threading.enumerate()) - before
        wait.cancel()
        await asyncio.to_thread(thread.join, LONG)
        assert wait.cancelled() and not thread.is_alive()

    asyncio.run(run())


def test_cancelled_wait_matches_no_later_record(kafka: Broker) -> None:
    async def run() -> None:
        orders = kafka.topic("orders")
        for _ in range(10):
            with pytest.raises(TimeoutError):
                await asyncio.wait_for(orders.aio.wait_count(1, timeout=600), 0.01)
            orders.produce("x")
            orders.assert_records("x")

    asyncio.run(run())


@pytest.mark.parametrize("repeats", [False, True])  # anyio cancels each await anew
def test_cancellation_waits_for_a_slow_broker(repeats: bool) -> None:
    received, ended = threading.Event(), threading.Event()

    def serve(listener: socket.socket) -> None:
        with listener.accept()[0] as connection:
            while data := connection.recv(4096):
                if data.endswith(b"}"):  # the request is complete
                    received.set()
            time.sleep(SHORT)  # a busy broker could still match a record
            ended.set()

    async def run(kafka: Broker) -> None:
        wait = asyncio.create_task(kafka.topic("orders").aio.wait_count(1))
        assert await asyncio.to_thread(received.wait, LONG)
        while wait.cancel() and repeats:
            await asyncio.sleep(0.001)
        await asyncio.wait([wait])
        assert wait.cancelled() and ended.is_set()

    with socket.create_server(("127.0.0.1", 0)) as listener:
        threading.Thread(target=serve, args=[listener], daemon=True).start()
        asyncio.run(run(Broker("", f"http://127.0.0.1:{listener.getsockname()[1]}")))
