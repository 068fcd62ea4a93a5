"""Runs calls beside an asyncio event loop, and notices those that block one."""

import asyncio
import socket
import traceback
from collections.abc import Callable, Coroutine
from concurrent.futures import Future
from contextlib import suppress
from contextvars import ContextVar, copy_context
from dataclasses import dataclass, field
from functools import wraps
from threading import Thread
from typing import Any

__tracebackhide__ = True


@dataclass
class _Call:
    abandoned: Future[None] = field(default_factory=Future)
    """Done when nobody awaits the call's result any more."""
    matches: bool = False
    """The call can match records until the broker has responded."""


_current: ContextVar[_Call | None] = ContextVar("call", default=None)


def awaitable[**P, R](method: Callable[P, R]) -> Callable[P, Coroutine[Any, Any, R]]:
    """Return a coroutine function that runs a method in a thread of its own.

    The loop's executor would limit the number of waits, and share that limit with the
    application. Its threads would also keep waiting after a cancellation.
    """

    @wraps(method)
    async def call(*args: P.args, **kwargs: P.kwargs) -> R:
        result: Future[R] = Future()
        state = _Call()

        def run() -> None:
            _current.set(state)
            try:
                result.set_result(method(*args, **kwargs))
            except BaseException as error:  # noqa: BLE001 - the caller gets it
                result.set_exception(error)

        result.set_running_or_notify_cancel()
        Thread(target=copy_context().run, args=(run,), daemon=True).start()
        try:
            try:
                return await asyncio.wrap_future(result)
            finally:
                state.abandoned.set_result(None)
        except asyncio.CancelledError:
            # The request could take a record that the test produces next.
            while state.matches and not result.done():
                with suppress(Exception, asyncio.CancelledError):  # anyio cancels again
                    await asyncio.wrap_future(result)
            raise

    return call


def close_on_cancel(connection: socket.socket, *, matches: bool) -> None:
    """End a request if its call is cancelled.

    A request that matches records closes only its sending side, because the response
    shows that the broker has ended it.
    """

    def close(_: object) -> None:
        with suppress(OSError):  # the request has ended
            connection.shutdown(socket.SHUT_WR if matches else socket.SHUT_RDWR)

    if call := _current.get():
        call.matches = matches
        call.abandoned.add_done_callback(close)


def blocks_tasks() -> bool:
    """Report whether this thread runs an event loop that has other tasks."""
    try:
        return len(asyncio.all_tasks()) > 1
    except RuntimeError:
        return False


def advice() -> str:
    """Name the awaitable form of the current call, if that blocks an event loop."""
    try:
        asyncio.get_running_loop()
    except RuntimeError:
        return ""
    owner, method = "", ""
    for frame, _ in traceback.walk_stack(None):  # the outermost is the user's call
        is_ours = frame.f_globals.get("__name__", "").startswith("fakekafka._")
        if is_ours and hasattr(handle := frame.f_locals.get("self"), "aio"):
            owner, method = type(handle).__name__, frame.f_code.co_name
    return (
        f"{owner}.{method} blocked the event loop, so no other task could run; "
        f"use await {owner.lower()}.aio.{method}(...), or asyncio.to_thread"
    )
