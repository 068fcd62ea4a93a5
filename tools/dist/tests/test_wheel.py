"""Tests the installed wheel: its command, its API and its pytest plugin."""

import base64
import hashlib
import os
import signal
import socket
import subprocess
import sys
import zipfile
from importlib import metadata
from pathlib import Path
from urllib.parse import urlsplit

import fakekafka
import pytest
from fakekafka import Broker

import artifacts


def test_command() -> None:
    command = Path(sys.executable).with_name("fakekafka")
    assert artifacts.output(command, "-version") == artifacts.VERSION_LINE
    assert metadata.requires("fakekafka") is None


def test_record_lists_every_file() -> None:
    wheels = list(artifacts.DIRECTORY.glob("*.whl"))
    assert wheels
    for path in wheels:
        with zipfile.ZipFile(path) as wheel:
            (record,) = (name for name in wheel.namelist() if name.endswith("/RECORD"))
            expected = {f"{record},,"}
            for name in set(wheel.namelist()) - {record}:
                data = wheel.read(name)
                digest = base64.urlsafe_b64encode(hashlib.sha256(data).digest())
                expected.add(f"{name},sha256={digest.decode().rstrip('=')},{len(data)}")
            assert set(wheel.read(record).decode().splitlines()) == expected
            assert "fakekafka/py.typed" in wheel.namelist()
            licenses = record.replace("RECORD", "licenses/THIRD_PARTY_LICENSES.txt")
            assert b"klauspost/compress" in wheel.read(licenses)


def test_fixture(kafka: Broker) -> None:
    artifacts.round_trip(kafka.bootstrap)
    (record,) = kafka.get("topics/greetings/records")["records"]
    assert record["value"] == "hello"
    kafka.topic("greetings").wait_records(b"hello")
    assert kafka.schema_registry_url is None and kafka.tls_dir is None


def test_requests(kafka: Broker) -> None:
    kafka.post("topics", name="orders", partitions=1)
    kafka.post("topics/orders/records", records=[{"value": "zwölf €"}, {"value": "x"}])
    assert len(kafka.get("/topics/orders/records?search=zwölf €")["records"]) == 1
    assert isinstance(kafka.get("timeline.txt"), str)
    kafka.delete("topics/orders")
    with pytest.raises(AssertionError, match="GET topics/orders: .*orders"):
        kafka.get("topics/orders")


@pytest.mark.fakekafka("-brokers", "2", "-topic", "outer")
class TestMarkers:
    @pytest.mark.fakekafka("-brokers", "3", "-topic", "inner")
    def test_flags_add_up_and_the_nearest_wins(self, kafka: Broker) -> None:
        assert len(kafka.bootstrap.split(",")) == 3
        assert kafka.get("topics/outer") and kafka.get("topics/inner")


def test_security_registry_and_data_directory(tmp_path: Path) -> None:
    flags = ["-tls", "-user", "alice:secret", "-schema-registry", "0"]
    with fakekafka.start(*flags, "-data-dir", tmp_path) as broker:
        assert broker.token and broker.token not in repr(broker)
        assert broker.tls_dir and (broker.tls_dir / "ca.pem").is_file()
        registry = urlsplit(broker.schema_registry_url or "")
        socket.create_connection((registry.hostname, registry.port or 0)).close()
        broker.post("topics", name="kept", partitions=1)
    assert not broker.tls_dir.exists()
    with fakekafka.start("-data-dir", tmp_path) as broker:
        assert broker.get("topics/kept")


def test_outer_broker_is_not_reported(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("SCHEMA_REGISTRY_URL", "http://127.0.0.1:1")
    with fakekafka.start() as broker:
        assert broker.schema_registry_url is None


@pytest.mark.parametrize(
    ("flags", "cause"),
    [
        (["-no-such-flag"], "not defined: -no-such-flag"),
        (["-load", "missing.jsonl"], "missing.jsonl"),
        (["-topic", "orders", "stray"], '"stray": executable file not found'),
        (["-brokers"], "-brokers"),
    ],
)
def test_failed_start_names_the_cause(flags: list[str], cause: str) -> None:
    with pytest.raises(RuntimeError, match=cause), fakekafka.start(*flags):
        pytest.fail("the broker started")


def test_exception_stops_the_broker() -> None:
    before = artifacts.children(os.getpid())
    with pytest.raises(ZeroDivisionError), fakekafka.start():
        assert artifacts.children(os.getpid()) != before
        raise ZeroDivisionError
    assert artifacts.children(os.getpid()) == before


def test_killed_owner_leaves_no_process() -> None:
    program = "import fakekafka\nwith fakekafka.start(): input('ready\\n')"
    command, pipe = [sys.executable, "-c", program], subprocess.PIPE
    with subprocess.Popen(command, stdin=pipe, stdout=pipe) as owner:
        assert owner.stdout and owner.stdout.readline() == b"ready\n"
        (broker,) = artifacts.children(owner.pid)
        started = {broker, *artifacts.children(broker)}
        owner.send_signal(signal.SIGKILL)

    def running() -> set[int]:
        return {pid for pid, (_, s) in artifacts.processes().items() if s != "Z"}

    artifacts.wait_until(lambda: not started & running())


def test_xdist_gives_each_test_its_own_broker(pytester: pytest.Pytester) -> None:
    pytester.makepyfile("""
        import pytest

        @pytest.mark.parametrize("n", range(4))
        def test_create(kafka, n):
            kafka.post("topics", name="orders", partitions=1)  # fails if it exists
    """)
    result = pytester.runpytest_subprocess("-n", "2", "--strict-markers", "-W", "error")
    result.assert_outcomes(passed=4)


def test_unused_fault_fails_the_test(pytester: pytest.Pytester) -> None:
    pytester.makepyfile('def test_it(kafka): kafka.fault("Produce", "drop")')
    result = pytester.runpytest_subprocess()
    result.assert_outcomes(failed=1)
    result.stdout.fnmatch_lines(["*never acted*"])


def test_failure_shows_the_timeline(pytester: pytest.Pytester) -> None:
    pytester.makepyfile("""
        def test_fails(kafka):
            kafka.post("clock/fast-forward", duration="46s")
            assert False
    """)
    result = pytester.runpytest_subprocess()
    result.assert_outcomes(failed=1)
    result.stdout.fnmatch_lines(["*fakekafka timeline*", "*46s*"])
