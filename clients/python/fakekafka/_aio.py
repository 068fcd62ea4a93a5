"""The awaitable forms of the methods. Each attribute aio is one of these classes."""

from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from typing import TYPE_CHECKING

from fakekafka._loop import awaitable

if TYPE_CHECKING:  # their modules import this one
    from fakekafka import Broker, Fault, Group, Instance, Topic


class AsyncBroker:
    """The methods of a Broker that call the broker, as coroutine functions."""

    def __init__(self, broker: Broker) -> None:
        self.instance = awaitable(broker.instance)
        self.stop_broker = awaitable(broker.stop_broker)
        self.start_broker = awaitable(broker.start_broker)
        self.drop_connections = awaitable(broker.drop_connections)
        self.evict_all_sessions = awaitable(broker.evict_all_sessions)
        self.fast_forward = awaitable(broker.fast_forward)
        self.wait_idle = awaitable(broker.wait_idle)
        self.wait_sessions_reopened = awaitable(broker.wait_sessions_reopened)
        self.reset = awaitable(broker.reset)
        self.get = awaitable(broker.get)
        self.post = awaitable(broker.post)
        self.delete = awaitable(broker.delete)


class AsyncTopic:
    """The methods of a Topic that call the broker, as coroutine functions."""

    def __init__(self, topic: Topic) -> None:
        self.create = awaitable(topic.create)
        self.delete = awaitable(topic.delete)
        self.compact = awaitable(topic.compact)
        self.move_leader = awaitable(topic.move_leader)
        self.produce = awaitable(topic.produce)
        self.records = awaitable(topic.records)
        self.wait_records = awaitable(topic.wait_records)
        self.wait_count = awaitable(topic.wait_count)
        self.assert_records = awaitable(topic.assert_records)
        self.assert_no_more = awaitable(topic.assert_no_more)


class AsyncGroup:
    """The methods of a Group that call the broker, as coroutine functions."""

    def __init__(self, group: Group) -> None:
        self.assignment = awaitable(group.assignment)
        self.committed = awaitable(group.committed)
        self.lockstep = awaitable(group.lockstep)
        self.expect_members = awaitable(group.expect_members)
        self.admit = awaitable(group.admit)
        self.rebalance = awaitable(group.rebalance)
        self.move_coordinator = awaitable(group.move_coordinator)
        self.reload_coordinator = awaitable(group.reload_coordinator)
        self.wait_stable = awaitable(group.wait_stable)
        self.wait_fetching = awaitable(group.wait_fetching)
        self.wait_lag = awaitable(group.wait_lag)
        self.wait_committed = awaitable(group.wait_committed)
        self.wait_assignment = awaitable(group.wait_assignment)
        self.wait_owner = awaitable(group.wait_owner)
        self.wait_balanced = awaitable(group.wait_balanced)
        self.mark_handled = awaitable(group.mark_handled)
        self.assert_handled = awaitable(group.assert_handled)
        self.assert_nothing_skipped = awaitable(group.assert_nothing_skipped)
        self.assert_safe_commits = awaitable(group.assert_safe_commits)
        self.assert_no_double_owner = awaitable(group.assert_no_double_owner)
        self.assert_left = awaitable(group.assert_left)
        self.assert_balanced = awaitable(group.assert_balanced)
        self.assert_sticky = awaitable(group.assert_sticky)


class AsyncInstance:
    """The methods of an Instance, as coroutine functions and for async with."""

    def __init__(self, instance: Instance) -> None:
        self._instance = instance
        self.crash = awaitable(instance.crash)

    @asynccontextmanager
    async def stopping(self) -> AsyncIterator[None]:
        """Like Instance.stopping, for async with."""
        await awaitable(self._instance._begin_stop)()
        try:
            yield
        finally:
            await awaitable(self._instance._end_stop)()


class AsyncFault:
    """The methods of a Fault that call the broker, as coroutine functions."""

    def __init__(self, fault: Fault) -> None:
        self.wait_count = awaitable(fault.wait_count)
        self.wait_held = awaitable(fault.wait_held)
        self.remove = awaitable(fault.remove)
