"""Tests -compose-containers with docker compose, on the files in stacks."""

import http.client
import re
import shutil
import subprocess
from collections.abc import Iterator
from contextlib import closing, contextmanager
from pathlib import Path

import pytest

import artifacts
import engine
from engine import Container, docker

STACKS = Path(__file__).with_name("stacks")
FILES = ["-f", "compose.yaml", "-f", "compose.fakekafka.yaml"]


@pytest.fixture(autouse=True)
def project(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("IMAGE", engine.IMAGE)
    shutil.copy(STACKS / "app.yaml", ".")
    artifacts.output("tar", "-xzf", artifacts.ARCHIVE, "fakekafka")


@contextmanager
def serve(stack: str, *flags: str) -> Iterator[str]:
    """Run the command on a stack, and return what it prints at its start."""
    shutil.copy(STACKS / f"{stack}.yaml", "compose.yaml")
    command = ["./fakekafka", "-compose", ".", "-compose-containers", *flags]
    with subprocess.Popen(
        [*command, "-http", "127.0.0.1:0"], stdout=subprocess.PIPE, text=True
    ) as process:
        try:
            banner = engine.read_until(process, "Ctrl-C")
            assert f"\n  docker compose {' '.join(FILES)} up\n" in banner
            yield banner
        finally:
            process.terminate()
    assert process.returncode == 0


@contextmanager
def up(files: list[str] = FILES, service: str = "app") -> Iterator[Container]:
    """Start the project, which must have one container that keeps running."""
    try:
        docker("compose", *files, "up", "--wait", "--pull=never")
        assert docker("compose", *files, "config", "--services") == f"{service}\n"
        yield Container(docker("compose", *files, "ps", "--quiet").strip())
    finally:
        docker("compose", *files, "down")


def cannot_connect(
    app: Container, capfd: pytest.CaptureFixture[str], *args: str
) -> str:
    """Return the error of a client that must fail."""
    capfd.readouterr()
    with pytest.raises(subprocess.CalledProcessError):
        app.client(*args, "rejected")
    (error,) = re.findall("connect: (.*)", capfd.readouterr().err)
    return str(error)


def check_stack(app: Container, banner: str, brokers: str, *args: str) -> None:
    """Produce and consume in the container, and consume on the host."""
    assert app.client(*args, "hello") == {"values": ["hello"], "brokers": [brokers]}
    assert artifacts.consume(banner.split()[3], "orders") == b"hello"


@pytest.mark.parametrize(
    ("stack", "bootstrap", "advertised", "registry"),
    [
        ("zookeeper", "kafka:29092", "kafka:29092", "registry:8081"),
        ("redpanda", "redpanda:9092", "redpanda:9092", "redpanda:8081"),
        ("one-listener", "bus:9092", "kafka:9092", ""),
        ("host-alias", "host.docker.internal:19092", "host.docker.internal:19092", ""),
    ],
)
def test_stack(stack: str, bootstrap: str, advertised: str, registry: str) -> None:
    with serve(stack) as banner, up() as app:
        gateway = app.exec("sh", "-c", f"grep -w {bootstrap.split(':')[0]} /etc/hosts")
        assert f"are served on {gateway.split()[0]}. Every container" in banner
        check_stack(app, banner, advertised, bootstrap)
        if registry:
            url = f"http://{registry}/subjects/notes-value/versions"
            post = r'--post-data={"schema": "\"string\""}'
            header = "--header=Content-Type: application/json"
            assert '"id":1' in app.exec("wget", "-qO-", header, post, url)


def test_sasl(capfd: pytest.CaptureFixture[str]) -> None:
    with serve("sasl") as banner, up() as app:
        # The broker accepts and closes the connection. The client's text for that varies.
        assert "dial" not in cannot_connect(app, capfd, "broker:9093")
        check_stack(app, banner, "broker:9093", "-plain=app:example", "broker:9093")


@pytest.mark.usefixtures("key_store")
def test_tls_with_scram(capfd: pytest.CaptureFixture[str]) -> None:
    tls = ["-ca=/ca.pem", "kafka:9093"]
    with serve("tls") as banner, up() as app:
        error = cannot_connect(app, capfd, "-scram=app:wrong", *tls)
        assert "SASL_AUTHENTICATION_FAILED" in error
        check_stack(app, banner, "kafka:9093", "-scram=app:example", *tls)


def test_stopped_broker(capfd: pytest.CaptureFixture[str]) -> None:
    brokers = ["kafka-1:9093", "kafka-2:9094", "kafka-3:9095"]
    with serve("three-brokers") as banner, up() as app:
        (api,) = set(re.findall(r"http://(127\.0\.0\.1:\d+)", banner))

        def post(path: str) -> None:
            with closing(http.client.HTTPConnection(api)) as connection:
                headers = {"Content-Type": "application/json"}
                connection.request("POST", f"/api/v1/brokers/{path}", "{}", headers)
                assert connection.getresponse().status in (200, 204)

        assert app.client("kafka-3:9092", "a") == {"values": ["a"], "brokers": brokers}
        assert artifacts.consume(banner.split()[3], "orders") == b"a"

        post("1/stop")
        assert "refused" in cannot_connect(app, capfd, brokers[0])
        result = app.client("kafka-1:9092", "b")  # the other brokers serve this port
        assert result == {"values": ["a", "b"], "brokers": brokers[1:]}

        post("1/start")
        result = app.client(brokers[0], "c")
        assert result == {"values": ["a", "b", "c"], "brokers": brokers}


@pytest.mark.soak
def test_fixed_address(capfd: pytest.CaptureFixture[str]) -> None:
    with serve("fixed-address") as banner, up() as app:
        warning = "cannot reach 172.29.213.10, the fixed address of kafka; use the name"
        assert warning in capfd.readouterr().err
        assert "dial" in cannot_connect(app, capfd, "172.29.213.10:9092")
        check_stack(app, banner, "kafka:9092", "bus:9092")


@pytest.mark.soak
def test_containers_outlive_the_command(capfd: pytest.CaptureFixture[str]) -> None:
    stack = ["one-listener", "-data-dir", "data"]
    with serve(*stack):
        pass  # it has written the override
    with up() as app:
        with serve(*stack):
            assert app.client("kafka:9092", "a")["values"] == ["a"]
        assert "refused" in cannot_connect(app, capfd, "kafka:9092")
        with serve(*stack):
            assert app.client("kafka:9092", "b")["values"] == ["a", "b"]


def test_image_in_the_file_of_the_docs() -> None:
    page = (engine.CHECKOUT / "docs/image.md").read_text()
    (text,) = re.findall(r"(?s)```yaml\n(.*?)```", page)
    Path("compose.yaml").write_text(text.replace("localhost/fakekafka:0.1.0", "$IMAGE"))
    with up([], "kafka") as kafka:
        assert kafka.inspect()["State"]["Health"]["Status"] == "healthy"
        artifacts.produce("localhost:9092", "orders", b"kept")
    with up([], "kafka") as kafka:
        assert artifacts.consume("localhost:9092", "orders") == b"kept"
        assert kafka.client("kafka:29092", "new")["brokers"] == ["kafka:29092"]
