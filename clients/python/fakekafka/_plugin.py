"""The pytest plugin: the fixture kafka, the marker fakekafka, and the end of each test.

The hooks cover every broker that start runs, so a user's own fixtures behave as kafka
does. The wrappers have the old style, which every supported pytest accepts.
"""

import unittest
from collections.abc import Generator, Iterator
from functools import partial
from typing import Any

import pytest

from fakekafka import Broker, _ending, _process, start

__tracebackhide__ = True


def pytest_configure(config: pytest.Config) -> None:
    config.addinivalue_line(
        "markers",
        "fakekafka(*flags): start the broker of the kafka fixture with these flags",
    )
    hooks = _Hooks()
    config.pluginmanager.register(hooks)
    _process.before_stop.append(hooks.save_timeline)
    config.add_cleanup(partial(_process.before_stop.remove, hooks.save_timeline))


@pytest.fixture
def kafka(request: pytest.FixtureRequest) -> Iterator[Broker]:
    """A new Kafka broker on free ports. Give it flags with the marker fakekafka."""
    # The test's own flags come last, so they override those of its class and module.
    markers = list(request.node.iter_markers("fakekafka"))[::-1]
    if any(marker.kwargs for marker in markers):
        raise TypeError('the marker takes flags, as in fakekafka("-brokers", 3)')
    with start(*(flag for marker in markers for flag in marker.args)) as broker:
        yield broker


class _Hooks:
    def __init__(self) -> None:
        # The fixture that started each broker, if it outlives a test.
        self._owners: dict[Broker, str] = {}
        # For the current test: the timelines of stopped brokers, and reasons to fail.
        self._timelines: list[str] = []
        self._problems: list[str] = []

    def save_timeline(self, broker: Broker) -> None:
        self._timelines.append(_ending.timeline(broker))
        self._owners.pop(broker, None)

    def _brokers(self, item: pytest.Item) -> list[Broker]:
        """Return the running brokers, except for those of fixtures that item omits."""
        # Unlike the item, its request also lists the names given to getfixturevalue.
        request = getattr(item, "_request", None) or item
        names = {None, *getattr(request, "fixturenames", ())}
        return [b for b in _process.running if self._owners.get(b) in names]

    def _finish(self, item: pytest.Item) -> None:
        for broker in self._brokers(item):
            self._problems += _ending.finish(broker)

    @pytest.hookimpl(hookwrapper=True)
    def pytest_fixture_setup(
        self, fixturedef: Any, request: pytest.FixtureRequest
    ) -> Generator[None, object]:
        """Keep the effects of a fixture with a wider scope until it ends."""
        before = {broker: len(broker._api.effects.undo) for broker in _process.running}
        yield
        if fixturedef.scope == "function":
            return
        for broker in _process.running:
            if broker not in before:
                self._owners.setdefault(broker, fixturedef.argname)
            effects = broker._api.effects
            if len(effects.undo) > before.get(broker, 0):
                request.addfinalizer(partial(_finish_fixture, broker, effects.kept))
                effects.kept = len(effects.undo)

    def pytest_runtest_logstart(self) -> None:
        self._timelines, self._problems = [], []

    @pytest.hookimpl(hookwrapper=True, specname="pytest_runtest_call")
    def pytest_wrap_unittest(self, item: pytest.Item) -> Generator[None, object]:
        """Finish before a TestCase's tearDown, which runs as a part of the call."""
        case = getattr(item, "instance", None)
        if not isinstance(case, unittest.TestCase):
            yield
            return
        is_async = isinstance(case, unittest.IsolatedAsyncioTestCase)
        name = "asyncTearDown" if is_async else "tearDown"
        original = getattr(case, name)

        def tear_down() -> Any:
            self._finish(item)
            return original()

        async def async_tear_down() -> None:
            await tear_down()

        setattr(case, name, async_tear_down if is_async else tear_down)
        yield
        vars(case).pop(name, None)

    @pytest.hookimpl(trylast=True)
    def pytest_runtest_call(self, item: pytest.Item) -> None:
        """Fail a test for unused faults. This runs only if the test has returned."""
        self._finish(item)
        _fail(self._problems)

    @pytest.hookimpl(tryfirst=True)
    def pytest_runtest_teardown(self, item: pytest.Item) -> None:
        """Let the fixtures close their clients after a failure or a skip too."""
        self._finish(item)

    @pytest.hookimpl(tryfirst=True)
    def pytest_sessionfinish(self) -> None:
        """Do the same after Ctrl-C and pytest.exit, which skip the hook above."""
        for broker in _process.running:
            broker._api.effects.kept = 0
            _ending.finish(broker)

    @pytest.hookimpl(hookwrapper=True, tryfirst=True)
    def pytest_runtest_makereport(self, item: pytest.Item) -> Generator[None, Any]:
        """Add the timelines to the report of a failed setup, call or teardown."""
        report = (yield).get_result()
        if not report.failed:
            return
        brokers = self._brokers(item)
        for value in (getattr(item, "funcargs", None) or {}).values():
            # A fixture can also describe a broker that something else has started.
            if isinstance(value, Broker) and value not in brokers:
                brokers.append(value)
        for text in filter(None, [*self._timelines, *map(_ending.timeline, brokers)]):
            report.sections.append(("fakekafka timeline", text))


def _finish_fixture(broker: Broker, outer: int) -> None:
    broker._api.effects.kept = min(outer, broker._api.effects.kept)
    _fail(_ending.finish(broker))


def _fail(problems: list[str]) -> None:
    if problems:
        pytest.fail(
            "\n".join(problems), pytrace=False
        )  # no line of the test is at fault
