"""Tests what the plugin does at the end of a test, by running pytest on small suites."""

import json
from collections.abc import Callable
from pathlib import Path

import fakekafka
import pytest

Run = Callable[..., pytest.RunResult]
Reports = dict[str, tuple[str, str, str]]

CONSUMERS = Path(__file__).with_name("consumers.py")

# Saves each failure: its phase, its message and its timelines.
CONFTEST = """
import json
failures = {}

def pytest_runtest_logreport(report):
    if report.failed:
        timelines = [text for name, text in report.sections if name == "fakekafka timeline"]
        name = report.nodeid.split("::", 1)[1]
        failures[name] = report.when, report.longreprtext, "".join(timelines)

def pytest_unconfigure():
    with open("failures.json", "w") as file:
        json.dump(failures, file)
"""


@pytest.fixture
def failures(
    pytester: pytest.Pytester, run_pytest: Run
) -> Callable[[str, int], Reports]:
    """Run a suite in which this many tests must pass, and return the failures."""

    def run(source: str, passed: int) -> Reports:
        pytester.makeconftest(CONFTEST)
        pytester.makepyfile(test_it=source)
        assert run_pytest("--tb=short").parseoutcomes().get("passed", 0) == passed
        reports: Reports = json.loads(Path("failures.json").read_text())
        return reports

    return run


def test_every_failure_has_the_timeline(
    failures: Callable[[str, int], Reports],
) -> None:
    source = """
        import unittest, fakekafka, pytest

        @pytest.fixture
        def moved(kafka): kafka.fast_forward(46)

        def test_call(moved): assert False
        def test_pytest_fail(moved): pytest.fail("no")
        def test_dynamic(request):
            request.getfixturevalue("moved")
            assert False

        @pytest.fixture
        def bad_setup(moved): assert False
        def test_setup(bad_setup): pass

        @pytest.fixture
        def bad_teardown(moved):
            yield
            assert False
        def test_teardown(bad_teardown): pass

        @pytest.mark.xfail(strict=True)
        def test_strict_xpass(moved): pass

        def test_inside_start():
            with fakekafka.start() as broker:
                broker.fast_forward(46)
                assert False

        def test_after_start():
            with fakekafka.start() as broker:
                broker.fast_forward(46)
            assert False

        @pytest.mark.usefixtures("moved")
        class Fixture(unittest.TestCase):
            def test_it(self): self.fail()

        class Own(unittest.TestCase):
            @classmethod
            def setUpClass(cls):
                manager = fakekafka.start()
                manager.__enter__().fast_forward(46)
                cls.addClassCleanup(manager.__exit__, None, None, None)
            def test_it(self): self.fail()

        @pytest.fixture(scope="session")
        def wrapped():
            with fakekafka.start() as broker:
                broker.fast_forward(46)
                yield {"servers": broker.bootstrap}
        def test_session(wrapped): assert False
        def test_unrelated(): assert False
    """
    reports = failures(source, 1)  # the call of test_teardown
    assert reports.pop("test_unrelated")[2] == ""
    assert {name: r[2].count("(46s)") for name, r in reports.items()} == dict.fromkeys(
        [
            *("test_call", "test_pytest_fail", "test_dynamic", "test_setup"),
            *("test_teardown", "test_strict_xpass", "test_inside_start"),
            *("test_after_start", "Fixture::test_it", "Own::test_it", "test_session"),
        ],
        1,
    )


def test_unused_faults_fail_the_test(failures: Callable[[str, int], Reports]) -> None:
    source = """
        import fakekafka, pytest
        from confluent_kafka import Producer

        def connect(kafka): Producer(kafka.confluent_config("p")).list_topics(timeout=60)
        def delay(kafka, **own): return kafka.fault("Metadata", "delay", delay=0.001, **own)

        def test_typed(kafka): delay(kafka)
        def test_post(kafka): kafka.post("faults", api="Produce", action="drop")
        def test_removed(kafka): delay(kafka).remove()
        def test_optional(kafka): delay(kafka, optional=True)
        def test_used(kafka):
            delay(kafka)
            connect(kafka)
        def test_skipped(kafka):
            delay(kafka)
            pytest.skip()
        def test_other_failure(kafka):
            delay(kafka)
            raise KeyError("the cause")
        def test_start():
            with fakekafka.start() as broker: delay(broker)
        @pytest.mark.fakekafka("-http", "off")
        def test_no_api(kafka): pass

        @pytest.fixture(scope="session")
        def shared():
            with fakekafka.start() as broker: yield broker
        def test_shared(shared): delay(shared)
        def test_shared_next(shared): assert shared.get("faults")["faults"] == []
        def test_shared_again(shared): delay(shared)
        def test_shared_reset(shared):
            shared.reset()
            delay(shared)

        @pytest.fixture(scope="class")
        def slow(shared): return delay(shared)
        class TestKept:
            def test_first(self, slow, shared): shared.fault("Produce", "drop", optional=True)
            def test_second(self, slow, shared):
                assert len(shared.get("faults")["faults"]) == 1
                connect(shared)
        class TestKeptUnused:
            def test_it(self, slow): pass
        def test_last(shared): assert shared.get("faults")["faults"] == []
    """
    reports = failures(source, 8)
    _, message, timeline = reports.pop("test_other_failure")
    assert "the cause" in message and "never acted" in timeline
    assert all("never acted" in message for _, message, _ in reports.values())
    calls = [
        "typed",
        "post",
        "removed",
        "start",
        "shared",
        "shared_again",
        "shared_reset",
    ]
    assert {name: phase for name, (phase, _, _) in reports.items()} == {
        **{"test_" + name: "call" for name in calls},
        "TestKeptUnused::test_it": "teardown",
    }


def test_clients_close_after_the_release(
    failures: Callable[[str, int], Reports],
) -> None:
    source = """
        import unittest, fakekafka, pytest
        from confluent_kafka import Consumer

        pytestmark = pytest.mark.fakekafka("-topic", "orders")

        def join(kafka):
            own = {"group.id": "billing", "auto.offset.reset": "earliest", "enable.auto.commit": False}
            client = Consumer(kafka.confluent_config("a", own))
            client.subscribe(["orders"])
            kafka.topic("orders").produce("x")
            assert client.poll(60).value() == b"x"
            return client

        def close(kafka, client):
            assert kafka.get("cluster")["paused_clients"] == []  # instead of a hang
            assert kafka.get("faults")["faults"] == []
            client.close()
            print("\\nclosed", file=open("closed", "a"))

        def pause(kafka): kafka.post("groups/billing/members/a/pause")

        @pytest.fixture
        def client(kafka):
            client = join(kafka)
            yield client
            close(kafka, client)

        def test_pause(kafka, client):
            pause(kafka)
            kafka.fast_forward(46)
            kafka.group("billing").wait_stable(0, timeout=60)

        def test_failure(kafka, client):
            pause(kafka)
            assert False

        @pytest.fixture
        def bad_setup(kafka, client):
            pause(kafka)
            assert False
        def test_setup(bad_setup): pass

        def test_hold_not_reached(kafka, client): kafka.group("billing").hold("Leave")

        def test_hold_still_blocks(kafka, client):
            kafka.group("billing").hold("Beat").wait_held(timeout=60)

        class Case:
            @pytest.fixture(autouse=True)
            def broker(self, kafka): self.kafka = kafka
            def setUp(self): self.client = join(self.kafka)
            def test_it(self): pause(self.kafka)
        class Sync(Case, unittest.TestCase):
            def tearDown(self): close(self.kafka, self.client)
        class Async(Case, unittest.IsolatedAsyncioTestCase):
            async def asyncTearDown(self): close(self.kafka, self.client)

        class TestShared:
            @pytest.fixture(scope="class")
            @classmethod
            def kafka(cls):
                with fakekafka.start("-topic", "orders") as broker: yield broker
            def test_it(self, kafka, client): pause(kafka)

        def test_interrupt(kafka, client):
            pause(kafka)
            raise KeyboardInterrupt
    """
    reports = failures(source, 5)
    assert set(reports) == {"test_failure", "test_setup", "test_hold_still_blocks"}
    assert "still holds" in reports["test_hold_still_blocks"][1]
    assert Path("closed").read_text().count("closed") == 9


def test_dropping_a_client_that_never_connects_fails_only_that_test(
    failures: Callable[[str, int], Reports],
) -> None:
    source = """
        import fakekafka, pytest
        from confluent_kafka import Producer

        @pytest.fixture(scope="module")
        def kafka():
            with fakekafka.start() as broker: yield broker

        def test_misspelled(kafka): kafka.drop_connections("shpo")
        def test_correct(kafka):
            Producer(kafka.confluent_config("shop")).list_topics(timeout=60)
            kafka.drop_connections("shop")
    """
    reports = failures(source, 1)
    assert set(reports) == {"test_misspelled"}
    assert "did nothing" in reports["test_misspelled"][1]


def test_a_crash_that_cuts_nothing_off_fails_only_that_test(
    failures: Callable[[str, int], Reports],
) -> None:
    source = """
        import fakekafka, pytest
        from confluent_kafka import Consumer, Producer

        @pytest.fixture(scope="module")
        def kafka():
            with fakekafka.start("-topic", "orders") as broker: yield broker

        def crash(kafka, group):
            a = kafka.instance("a")
            client = Consumer(kafka.confluent_config("x", {"group.id": group, "auto.offset.reset": "earliest"}))
            client.subscribe(["orders"])
            kafka.topic("orders").produce("x")
            assert client.poll(60).value() == b"x"
            a.crash()
            client.close()

        def test_first(kafka): crash(kafka, "first")
        def test_unrelated(kafka): pass
        def test_again(kafka): crash(kafka, "again")
        def test_producer(kafka):
            crash(kafka, "own")
            Producer({"bootstrap.servers": kafka.instance("a").bootstrap}).list_topics(timeout=60)
    """
    reports = failures(source, 2)
    assert set(reports) == {"test_first", "test_again"}
    for _, message, timeline in reports.values():
        assert "cut nothing off" in message
        assert timeline.count("cut nothing off") == 1


def test_a_hold_that_blocks_fails_beside_a_fixtures_fault(
    failures: Callable[[str, int], Reports],
) -> None:
    source = """
        import fakekafka, pytest
        from confluent_kafka import Producer
        from consumers import polling

        @pytest.fixture(scope="module")
        def kafka():
            with fakekafka.start("-topic", "orders") as broker:
                broker.fault("DeleteTopics", "drop", optional=True)
                yield broker

        @pytest.fixture(scope="module")
        def producer(kafka): return Producer(kafka.confluent_config("shop"))

        @pytest.fixture
        def member(kafka):
            with polling(kafka, "a"): yield

        def block(kafka, producer):
            assert producer.flush(60) == 0
            hold = kafka.fault("Produce", "hold")
            producer.produce("orders", b"order")
            hold.wait_held(timeout=60)
            return hold

        def test_request(kafka, producer): block(kafka, producer)
        def test_step(kafka, member): kafka.group("billing").hold("Beat").wait_held(timeout=60)
        def test_removed(kafka, producer): block(kafka, producer).remove()
        def test_not_reached(kafka): kafka.group("billing").hold("Leave")
        def test_no_hold(kafka): kafka.fault("DeleteGroups", "drop", optional=True)

        @pytest.fixture(scope="class")
        def blocked(kafka, producer): block(kafka, producer)
        @pytest.mark.usefixtures("blocked")
        class TestKept:
            def test_first(self): pass
            def test_last(self): pass
    """
    (Path.cwd() / "consumers.py").write_text(CONSUMERS.read_text())
    reports = failures(source, 5)
    assert {name: phase for name, (phase, _, _) in reports.items()} == {
        "test_request": "call",
        "test_step": "call",
        "TestKept::test_last": "teardown",
    }
    assert all("still holds" in message for _, message, _ in reports.values())
    assert "Beat" in reports["test_step"][1]


def test_start_checks_faults_without_the_plugin(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setattr("fakekafka._process.before_stop", [])
    with (
        pytest.raises(AssertionError, match="never acted"),
        fakekafka.start() as broker,
    ):
        broker.fast_forward(46)
        broker.fault("Produce", "drop")
    assert "(46s)" in capsys.readouterr().err


def test_teardown_ends_delays_stops_and_lockstep(
    failures: Callable[[str, int], Reports],
) -> None:
    source = """
        import fakekafka, pytest
        from confluent_kafka import Producer

        @pytest.fixture(scope="class", params=["alone", "beside a fixture's fault"])
        def kafka(request):
            with fakekafka.start("-topic", "orders") as broker:
                if request.param != "alone":
                    broker.fault("DeleteTopics", "drop", optional=True)
                yield broker

        @pytest.fixture
        def producer(kafka):
            producer = Producer(kafka.confluent_config("shop", {"reconnect.backoff.max.ms": 100}))
            yield producer
            assert producer.flush(60) == 0

        @pytest.fixture
        def outage(kafka):
            kafka.stop_broker(1)
            yield
            kafka.start_broker(1)

        class Test:
            def test_delay(self, kafka, producer):
                with kafka.fault("Produce", "delay", delay=600) as slow:
                    producer.produce("orders", b"1")
                    slow.wait_count(timeout=60)

            def test_stop(self, kafka, producer):
                kafka.stop_broker(1, kill=True)
                producer.produce("orders", b"2")

            def test_fixture_starts_it_again(self, outage): pass

            def test_lockstep(self, kafka): kafka.group("billing").lockstep()

            def test_after_lockstep(self, kafka):
                from consumers import consumer, receive
                with consumer(kafka, "a") as client: receive(client)
    """
    (Path.cwd() / "consumers.py").write_text(CONSUMERS.read_text())
    assert failures(source, 10) == {}


def test_reset_drops_nothing_silently(failures: Callable[[str, int], Reports]) -> None:
    source = """
        import fakekafka, pytest

        @pytest.fixture(scope="session")
        def shared():
            with fakekafka.start("-brokers", 2) as broker: yield broker

        @pytest.fixture(scope="class")
        def fault(shared): shared.fault("Produce", "drop", optional=True)
        @pytest.fixture(scope="class")
        def stopped(shared): shared.stop_broker(2)
        @pytest.fixture(scope="class")
        def ended(shared):
            shared.fault("Produce", "drop", optional=True).remove()
            shared.stop_broker(2)
            shared.start_broker(2)

        class TestFault:
            def test_it(self, shared, fault): shared.reset()
            def test_post(self, shared, fault): shared.post("reset")
            def test_kept(self, shared): assert len(shared.get("faults")["faults"]) == 1
        class TestStop:
            def test_it(self, shared, stopped): shared.reset()
            def test_kept(self, shared): assert not shared.get("brokers")["brokers"][1]["running"]
        class TestEnded:
            def test_it(self, shared, ended): shared.reset()

        def test_unused(shared):
            shared.fault("Produce", "drop")
            shared.reset()
        def test_next(shared): shared.reset()

        @pytest.fixture
        def after_reset(shared):
            shared.reset()
            shared.fault("Produce", "drop", optional=True)
        @pytest.mark.parametrize("run", [1, 2])
        def test_as_advised(shared, after_reset, run):
            assert len(shared.get("faults")["faults"]) == 1
    """
    messages = {name: message for name, (_, message, _) in failures(source, 6).items()}
    assert "never acted" in messages.pop("test_unused")
    assert "has set: the stop of broker 2;" in messages.pop("TestStop::test_it")
    assert set(messages) == {"TestFault::test_it", "TestFault::test_post"}
    assert all("has set: the fault {'api': 'Produce'" in m for m in messages.values())


def test_topic_of_a_test_overrides_its_module(
    failures: Callable[[str, int], Reports],
) -> None:
    source = """
        import pytest

        pytestmark = pytest.mark.fakekafka("-topic", "orders:3,receipts:2")

        @pytest.mark.fakekafka("-topic", "orders:6")
        def test_it(kafka):
            topics = kafka.get("topics")["topics"]
            assert {t["name"]: t["partition_count"] for t in topics} == {"orders": 6, "receipts": 2}
    """
    assert failures(source, 1) == {}


def test_expect_members_ends_with_its_test_or_fixture(
    failures: Callable[[str, int], Reports],
) -> None:
    source = """
        import fakekafka, pytest
        from consumers import polling

        @pytest.fixture(scope="session")
        def kafka():
            with fakekafka.start("-topic", "orders:2") as broker: yield broker
        @pytest.fixture(scope="class")
        def pair(kafka):
            kafka.reset()
            kafka.group("billing").expect_members(2)
        @pytest.fixture(scope="class")
        def lockstep(kafka): kafka.group("billing").lockstep()

        def expecting(kafka):
            return [g for g in ("billing", "a%2Fb") if kafka.get(f"groups/{g}/expect-members")["members"]]
        def meet(kafka):
            with polling(kafka, "a"), polling(kafka, "b"):
                kafka.group("billing").wait_stable(2, timeout=60)
            assert "2 of 2 expected members" in kafka.get("timeline.txt")

        def test_unmet(kafka): kafka.group("billing").expect_members(3)
        def test_next(kafka): assert expecting(kafka) == []

        @pytest.mark.usefixtures("lockstep")
        class TestInLockstep:
            def test_unmet(self, kafka): kafka.post("groups/billing/expect-members", members=3)
            def test_capital(self, kafka): kafka.post("groups/billing/expect-members", Members=3)
            def test_next(self, kafka): assert expecting(kafka) == []

        @pytest.mark.usefixtures("pair")
        class TestKept:
            def test_other_group(self, kafka): kafka.group("a/b").expect_members(3)
            def test_repeats(self, kafka): kafka.group("billing").expect_members(2)
            def test_replaces(self, kafka): kafka.group("billing").expect_members(5)
            def test_kept(self, kafka):
                assert expecting(kafka) == ["billing"]
                meet(kafka)
            def test_unused_fault(self, kafka): kafka.fault("Produce", "drop")

        @pytest.mark.usefixtures("pair")
        class TestMet:
            def test_expects_again(self, kafka):
                meet(kafka)
                kafka.group("billing").expect_members(2)
            def test_next(self, kafka): assert expecting(kafka) == []

        class TestResetAfterMet:
            def test_it(self, kafka, pair):
                meet(kafka)
                kafka.reset()

        @pytest.mark.usefixtures("pair")
        class TestResetBeforeMet:
            def test_reset(self, kafka): kafka.reset()
            def test_next(self, kafka): assert expecting(kafka) == ["billing"]

        class TestNeverMet:
            def test_it(self, pair): pass
        def test_after_the_fixture(kafka): assert expecting(kafka) == []
    """
    (Path.cwd() / "consumers.py").write_text(CONSUMERS.read_text())
    reports = failures(source, 15)
    reset = "TestResetBeforeMet::test_reset"
    assert set(reports) == {"TestKept::test_unused_fault", reset}
    assert "expect_members of group billing" in reports[reset][1]
    assert reports["TestKept::test_unused_fault"][0] == "call"
