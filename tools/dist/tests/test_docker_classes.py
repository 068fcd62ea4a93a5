"""Starts the image with the Kafka classes of Testcontainers.

The programs for Go, Java and Node are in tools/docker/classes.
"""

import re
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest
from confluent_kafka import Producer
from testcontainers.community.kafka import KafkaContainer

import artifacts
import engine
from engine import IMAGE, LABEL, PROGRAMS, Container

ANY_START_LINE = (
    r"Transitioning from RECOVERY to RUNNING|\[KafkaServer id=\d+\] started"
    "|Kafka Server started"
)
CONFIGURE = "/etc/confluent/docker/configure"

NODE = ["node", str(PROGRAMS / "node/start.js")]


@contextmanager
def start(*command: str | Path, image: str = IMAGE) -> Iterator[list[str]]:
    """Run a program, and return the container's ID and its addresses."""
    pipe = subprocess.PIPE
    line = [*command, image, LABEL]
    with subprocess.Popen(line, stdin=pipe, stdout=pipe, text=True) as process:
        yield engine.read_until(process, "").split()
    assert process.returncode == 0


@contextmanager
def start_python(kafka: KafkaContainer) -> Iterator[Container]:
    try:
        kafka.with_kwargs(labels={LABEL: ""}).start(timeout=engine.TIMEOUT)
        yield Container(kafka.get_container_id())
    finally:
        kafka.stop()


def add_to_configure(kafka: KafkaContainer, command: str) -> None:
    script = engine.output("cat", CONFIGURE) + command + "\n"
    kafka.with_copy_into_container(script.encode(), CONFIGURE, 0o777)


def cluster_id(container: Container, address: str) -> str:
    tool = ["kafka-cluster", "cluster-id", "--bootstrap-server", address]
    return container.exec(*tool).split()[-1]


def check_broker(container: Container, bootstrap: str) -> None:
    """Use the published listener from the host, and the other from the container."""
    artifacts.round_trip(bootstrap)
    producer = Producer({"bootstrap.servers": bootstrap})
    brokers = producer.list_topics(timeout=artifacts.TIMEOUT).brokers
    assert {i: f"{b.host}:{b.port}" for i, b in brokers.items()} == {1: bootstrap}

    env = dict(pair.split("=", 1) for pair in container.inspect()["Config"]["Env"])
    (port,) = re.findall(r"BROKER://0\.0\.0\.0:(\d+)", env["KAFKA_LISTENERS"])
    assert container.client(f"localhost:{port}", "inside")["values"] == ["inside"]
    if "CLUSTER_ID" in env:
        assert cluster_id(container, f"localhost:{port}") == env["CLUSTER_ID"]


def check_login(bootstrap: str, key_store: Path) -> None:
    settings = {
        "security.protocol": "SASL_SSL",
        "ssl.ca.location": str(key_store.with_name("ca.pem")),
        "sasl.mechanism": "SCRAM-SHA-512",
        "sasl.username": "app",
        "sasl.password": "example",
    }
    artifacts.round_trip(bootstrap, **settings)
    errors: list[object] = []
    wrong = {"sasl.password": "wrong", "error_cb": errors.append}
    producer = Producer({"bootstrap.servers": bootstrap, **settings, **wrong})

    def is_rejected() -> bool:
        producer.poll(0.1)
        return "_AUTHENTICATION" in repr(errors)

    artifacts.wait_until(is_rejected)


@pytest.mark.parametrize("kraft", [False, True])
def test_python(kraft: bool) -> None:
    kafka = KafkaContainer(IMAGE)
    with start_python(kafka.with_kraft() if kraft else kafka) as container:
        check_broker(container, kafka.get_bootstrap_server())


def test_python_with_tls_and_sasl(key_store: Path) -> None:
    kafka = KafkaContainer(IMAGE, listener_name="SECURE", security_protocol="SASL_SSL")
    kafka.with_kraft().with_copy_into_container(key_store, "/tmp/server.pfx")
    kafka.with_envs(
        KAFKA_SSL_KEYSTORE_LOCATION="/tmp/server.pfx",
        KAFKA_SSL_KEYSTORE_PASSWORD="secret",
        KAFKA_SASL_ENABLED_MECHANISMS="SCRAM-SHA-512",
    )
    user = "'SCRAM-SHA-512=[name=app,password=example]'"
    add_to_configure(kafka, f"kafka-storage format -t $CLUSTER_ID --add-scram {user}")
    with start_python(kafka):
        check_login(kafka.get_bootstrap_server(), key_store)


@pytest.mark.parametrize(
    "version", ["0.45.0", pytest.param("0.42.0", marks=pytest.mark.soak)]
)
def test_go(version: str) -> None:
    with start(PROGRAMS / f"go-{version}") as (name, bootstrap):
        container = Container(name)
        check_broker(container, bootstrap)

        # The start script runs again, and formats the storage with another random ID.
        first_id = cluster_id(container, "localhost:9092")
        engine.docker("kill", name)
        engine.docker("wait", name)
        engine.docker("start", name)
        assert cluster_id(container, "localhost:9092") == first_id
        values = container.client("localhost:9092", "again")["values"]
        assert values == ["inside", "again"]


@pytest.mark.soak
@pytest.mark.parametrize("version", ["1.21.4", "2.0.5"])
@pytest.mark.parametrize(
    "kind", ["apache", "confluent", "deprecated-zookeeper", "deprecated-kraft"]
)
def test_java(version: str, kind: str) -> None:
    classes = PROGRAMS / "java" / version
    java = ["java", f"-Duser.home={Path.home()}", "-cp", f"{classes}:{classes}/*"]
    with start(*java, "Start", kind) as (name, bootstrap):
        check_broker(Container(name), bootstrap.removeprefix("PLAINTEXT://"))


@pytest.mark.soak
@pytest.mark.parametrize(("tag", "zookeeper"), [("7.6.0", True), ("8.0.0", False)])
def test_node(tag: str, zookeeper: bool) -> None:
    image = f"{engine.REPOSITORY}:{tag}"
    engine.docker("tag", IMAGE, image)
    with start(*NODE, image=image) as (name, bootstrap):
        check_broker(Container(name), bootstrap)
        assert ("has no ZooKeeper" in engine.docker("logs", name)) == zookeeper


@pytest.mark.soak
def test_node_with_tls_and_sasl(key_store: Path) -> None:
    with start(*NODE, key_store) as (_, plain, secure):
        check_login(secure, key_store)
        assert artifacts.consume(plain, "greetings", **{"group.id": "b"}) == b"hello"


@pytest.mark.parametrize(
    ("env", "command", "message"),
    [
        ({"KAFKA_NUM_PARTITIONS": "many"}, "", "many"),
        ({"KAFKA_LOG_DIRS": "/usr/data"}, "", "/usr/data"),
        ({}, "kafka-storage info", "only the commands random-uuid and format"),
    ],
)
def test_failed_start_prints_no_start_line(
    env: dict[str, str], command: str, message: str
) -> None:
    kafka = KafkaContainer(IMAGE).with_kraft().with_envs(**env)
    add_to_configure(kafka, command)
    with pytest.raises(RuntimeError, match="exited"):
        kafka.with_kwargs(labels={LABEL: ""}).start(timeout=engine.TIMEOUT)
    log = b"".join(kafka.get_logs()).decode()
    assert kafka.wait() != 0 and message in log and not re.search(ANY_START_LINE, log)


@pytest.mark.parametrize(("command", "count"), [([], 3), (["fakekafka"], 0)])
def test_only_the_image_prints_start_lines(command: list[str], count: int) -> None:
    with engine.run(*command) as container:
        log = engine.read_until(container.process, "Ctrl-C")
        assert container.stop() == 0
    addresses, _, rest = log.partition("\n\n")
    assert not re.search(ANY_START_LINE, addresses)
    assert len(re.findall(ANY_START_LINE, rest)) == count
