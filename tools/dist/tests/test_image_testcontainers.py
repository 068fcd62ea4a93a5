"""Starts the image as the Kafka classes of Testcontainers do, without Docker.

Each class starts a shell that waits for a script. When it knows the published port, it
copies the script into the container and waits for a log line or for open ports.

The steps are those of Testcontainers for Java 1.21.4 and 2.0.5, Go 0.44.0, Python
4.15.0 and Node 12.2.0.
"""

import re
import socket
import subprocess
import threading
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass, replace
from functools import partial

import pytest

import artifacts
from engine import HOSTNAME, Container, Image

RUNNING = "Transitioning from RECOVERY to RUNNING"
SERVER_ID_STARTED = r"\[KafkaServer id=\d+\] started"
SERVER_STARTED = "Kafka Server started"
ANY_START_LINE = f"{RUNNING}|{SERVER_ID_STARTED}|{SERVER_STARTED}"

CLUSTER_ID = "c2VlLXRoZS1yZXBsYXlzIQ"
DOCKER = "/etc/confluent/docker"


def settings(**values: object) -> dict[str, str]:
    return {f"KAFKA_{name.upper()}": str(value) for name, value in values.items()}


def listeners(**ports: int) -> dict[str, str]:
    protocols = {
        name: "SASL_SSL" if name == "SECURE" else "PLAINTEXT" for name in ports
    }
    return settings(
        listeners=",".join(f"{name}://0.0.0.0:{port}" for name, port in ports.items()),
        listener_security_protocol_map=",".join(map(":".join, protocols.items())),
    )


COMMON = settings(
    inter_broker_listener_name="BROKER",
    offsets_topic_replication_factor=1,
    offsets_topic_num_partitions=1,
    log_flush_interval_messages=2**63 - 1,
    group_initial_rebalance_delay_ms=0,
)
QUORUM = settings(
    node_id=1,
    process_roles="broker,controller",
    controller_listener_names="CONTROLLER",
    controller_quorum_voters="1@localhost:9094",
)
ID = {"CLUSTER_ID": CLUSTER_ID}
TWO_LISTENERS = COMMON | settings(broker_id=1) | listeners(PLAINTEXT=9093, BROKER=9092)
ZOOKEEPER = TWO_LISTENERS | settings(zookeeper_connect="localhost:2181")
# Java's classes keep the listeners in a hash set, so the controller's can be first.
KRAFT = TWO_LISTENERS | QUORUM | listeners(CONTROLLER=9094, PLAINTEXT=9093, BROKER=9092)
TRANSACTIONS = settings(
    transaction_state_log_replication_factor=1, transaction_state_log_min_isr=1
)
JAVA = COMMON | QUORUM | ID | TRANSACTIONS
JAVA |= listeners(PLAINTEXT=9092, BROKER=9093, CONTROLLER=9094)
GO = KRAFT | TRANSACTIONS | settings(rest_bootstrap_servers=KRAFT["KAFKA_LISTENERS"])
PYTHON = settings(log_flush_interval_messages=10_000_000)
NODE = settings(
    advertised_listeners="BROKER://localhost:9092",
    transaction_state_log_min_isr=1,
    confluent_support_metrics_enable="false",
)


def advertise(broker: str, more: str = "") -> str:
    """Return the step that names the addresses. PUBLISHED stands for the host's."""
    addresses = f"PLAINTEXT://PUBLISHED,BROKER://{broker}{more}"
    return f"export KAFKA_ADVERTISED_LISTENERS={addresses}"


def start_zookeeper(file: str) -> str:
    dirs = "dataDir=/var/lib/zookeeper/data dataLogDir=/var/lib/zookeeper/log"
    write = f"printf '%s\\n' clientPort=2181 {dirs} > {file}"
    return f"{write}\nzookeeper-server-start {file} &"


def format_storage(cluster_id: str, more: str = "") -> str:
    options = f'--ignore-formatted -t "{cluster_id}" -c /etc/kafka/kafka.properties'
    return f"echo 'kafka-storage format {options} {more}' >> {DOCKER}/configure"


BY_NAME = advertise(f"{HOSTNAME}:9092")
BY_ADDRESS = advertise("$(hostname -i):9092")
NO_CHECKS = f"echo > {DOCKER}/ensure"
NO_ZOOKEEPER = f"sed -i /KAFKA_ZOOKEEPER_CONNECT/d {DOCKER}/configure"
FORMAT = f"{NO_ZOOKEEPER}\n{format_storage(CLUSTER_ID)}"
SOURCE = f". {DOCKER}/bash-config"
LAUNCH = f"{DOCKER}/configure\n{DOCKER}/launch"
RUN = f"{DOCKER}/run"


@dataclass(frozen=True)
class Replay:
    env: dict[str, str]
    steps: list[str]
    wait: str | list[int]  # a pattern for the log, or the ports that must be open
    port: int = 9093  # the listener that is published
    path: str = "/tmp/testcontainers_start.sh"
    interpreter: str = ""  # without one, the script is executable
    keeps_entrypoint: bool = False


APACHE = Replay(
    JAVA,
    [advertise(f"{HOSTNAME}:9093"), "/etc/kafka/docker/run"],
    RUNNING,
    port=9092,
    keeps_entrypoint=True,
)
PYTHON_KRAFT = Replay(
    KRAFT | ID | PYTHON,
    [FORMAT, BY_ADDRESS, SOURCE, LAUNCH],
    SERVER_STARTED,
    path="/tc-start.sh",
    interpreter="sh",
    keeps_entrypoint=True,
)
RANDOM_ID = format_storage("$(kafka-storage random-uuid)")
REPLAYS = {
    "java-apache": APACHE,
    "java-confluent": replace(APACHE, steps=[APACHE.steps[0], RUN]),
    "java-deprecated-zookeeper": Replay(
        ZOOKEEPER | TRANSACTIONS,
        [BY_NAME, NO_CHECKS, start_zookeeper("/tmp/zookeeper.properties"), RUN],
        SERVER_ID_STARTED,
    ),
    "java-deprecated-kraft": Replay(
        KRAFT | ID | TRANSACTIONS, [BY_NAME, FORMAT, RUN], RUNNING
    ),
    "go": Replay(
        GO,
        [SOURCE, BY_NAME, NO_ZOOKEEPER, RANDOM_ID, NO_CHECKS, LAUNCH],
        RUNNING,
        path="/usr/sbin/testcontainers_start.sh",
        interpreter="bash",
    ),
    "python-zookeeper": replace(
        PYTHON_KRAFT,
        env=TWO_LISTENERS | PYTHON,
        steps=[
            start_zookeeper("zookeeper.properties"),
            "export KAFKA_ZOOKEEPER_CONNECT=localhost:2181",
            *PYTHON_KRAFT.steps[1:],
        ],
        wait=SERVER_ID_STARTED,
    ),
    "python-kraft": PYTHON_KRAFT,
    "node-zookeeper": Replay(
        ZOOKEEPER | NODE,
        [BY_NAME, NO_CHECKS, start_zookeeper("zookeeper.properties"), RUN],
        [9093, 2181],
    ),
    "node-kraft": Replay(KRAFT | ID | NODE, [BY_NAME, RUN], [9093]),
}


@contextmanager
def publish(port: int) -> Iterator[str]:
    """Forward a free port to the container's address, and return the new address."""

    def copy(source: socket.socket, target: socket.socket) -> None:
        with suppress(OSError):
            while data := source.recv(65536):
                target.sendall(data)
        with suppress(OSError):
            target.shutdown(socket.SHUT_RDWR)

    def forward(client: socket.socket) -> None:
        with client, socket.create_connection(("127.0.0.2", port)) as broker:
            threading.Thread(target=copy, args=(client, broker), daemon=True).start()
            copy(broker, client)

    def accept() -> None:
        with suppress(OSError):
            while client := server.accept()[0]:
                threading.Thread(target=forward, args=(client,), daemon=True).start()

    with socket.create_server(("127.0.0.1", 0)) as server:
        threading.Thread(target=accept, daemon=True).start()
        yield f"localhost:{server.getsockname()[1]}"
        server.shutdown(socket.SHUT_RDWR)


@contextmanager
def start(image: Image, replay: Replay, address: str) -> Iterator[Container]:
    """Run the container and copy the script into it."""
    loop = f"until [ -f {replay.path} ]; do sleep 0.1; done"
    command = ["-c", f"{loop}; {replay.interpreter} {replay.path}"]
    entrypoint = [*image.config["Entrypoint"]] if replay.keeps_entrypoint else []
    with image.run(*command, env=replay.env, entrypoint=[*entrypoint, "sh"]) as started:
        script = "\n".join(["#!/bin/bash", *replay.steps, ""])
        draft = image.root / "draft"
        draft.write_text(script.replace("PUBLISHED", address))
        draft.chmod(0o644 if replay.interpreter else 0o777)
        draft.rename(image.root / replay.path.lstrip("/"))
        yield started


def wait(container: Container, condition: str | list[int]) -> None:
    if isinstance(condition, str):
        container.await_line(condition)
        return
    for port in condition:
        check = f"awk '{{print $2}}' /proc/net/tcp* | grep -qi :{port:04x}"
        artifacts.wait_until(partial(is_open, port))
        artifacts.output(*container.exec(check))


def is_open(port: int) -> bool:
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.2", port)) == 0


def cluster_id(container: Container, address: str) -> str:
    command = ["kafka-cluster", "cluster-id", "--bootstrap-server", address]
    return artifacts.output(*container.exec(command)).split()[-1]


@pytest.mark.parametrize("name", REPLAYS)
def test_class_starts_the_image(image: Image, name: str) -> None:
    replay = REPLAYS[name]
    with publish(replay.port) as address, start(image, replay, address) as container:
        wait(container, replay.wait)
        assert is_open(replay.port)
        artifacts.round_trip(address)
        tool = ["kafka-broker-api-versions", "--bootstrap-server", address]
        assert artifacts.output(*container.exec(tool)).startswith(f"{address} (id: 1 ")
        if "CLUSTER_ID" in replay.env:
            other_listener = f"kafka:{9092 if replay.port == 9093 else 9093}"
            assert cluster_id(container, other_listener) == CLUSTER_ID


def test_restart_keeps_the_formatted_cluster(image: Image) -> None:
    replay = REPLAYS["go"]
    with publish(replay.port) as address:
        with start(image, replay, address) as container:
            wait(container, replay.wait)
            artifacts.produce(address, "orders", b"kept")
            first_id = cluster_id(container, address)
        with start(image, replay, address) as container:
            wait(container, replay.wait)
            assert artifacts.consume(address, "orders") == b"kept"
            assert cluster_id(container, address) == first_id


def test_node_sasl_listener(image: Image) -> None:
    secrets = image.root / "etc/kafka/secrets"
    secrets.mkdir()
    for line in (
        (
            "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout key"
            " -out ca -subj /CN=localhost -addext subjectAltName=DNS:localhost"
        ),
        "pkcs12 -export -inkey key -in ca -passout pass:secret -out server.pfx",
    ):
        subprocess.run(["openssl", *line.split()], cwd=secrets, check=True)
    (secrets / "server.pfx").chmod(0o644)
    env = REPLAYS["node-kraft"].env | settings(
        ssl_protocol="TLSv1.2",
        ssl_keystore_location="/etc/kafka/secrets/server.pfx",
        ssl_keystore_password="secret",
        ssl_keystore_type="PKCS12",
        sasl_enabled_mechanisms="SCRAM-SHA-512",
    )
    env |= listeners(SECURE=9096, PLAINTEXT=9093, BROKER=9092, CONTROLLER=9094)
    module = "org.apache.kafka.common.security.scram.ScramLoginModule required;"
    env["KAFKA_LISTENER_NAME_SECURE_SCRAM-SHA-512_SASL_JAAS_CONFIG"] = module
    user = '--add-scram "SCRAM-SHA-512=[name=app,password=app-secret]"'
    client = {
        "security.protocol": "SASL_SSL",
        "ssl.ca.location": str(secrets / "ca"),
        "sasl.mechanism": "SCRAM-SHA-512",
        "sasl.username": "app",
        "sasl.password": "app-secret",
    }
    with publish(9093) as plain, publish(9096) as secure:
        addresses = advertise(f"{HOSTNAME}:9092", f",SECURE://{secure}")
        steps = [addresses, format_storage(CLUSTER_ID, user), RUN]
        replay = Replay(env, steps, [9093, 9096])
        with start(image, replay, plain) as container:
            wait(container, replay.wait)
            artifacts.round_trip(secure, **client)
            assert (
                artifacts.consume(plain, "greetings", **{"group.id": "b"}) == b"hello"
            )


@pytest.mark.parametrize(
    "step",
    [
        "export KAFKA_NUM_PARTITIONS=many",
        "export KAFKA_LOG_DIRS=/usr/data",
        f"echo kafka-storage info >> {DOCKER}/configure",
    ],
)
def test_failed_start_prints_no_start_line(image: Image, step: str) -> None:
    replay = replace(PYTHON_KRAFT, steps=[step, *PYTHON_KRAFT.steps])
    with start(image, replay, "localhost:9093") as container:
        code, log = container.wait()
    assert code != 0 and not re.search(ANY_START_LINE, log)


@pytest.mark.parametrize(("command", "count"), [([], 3), (["fakekafka"], 0)])
def test_only_the_image_prints_start_lines(
    image: Image, command: list[str], count: int
) -> None:
    with image.run(*command) as container:
        log = container.await_line("Ctrl-C")
        assert container.stop() == 0
    addresses, _, rest = log.partition("\n\n")
    assert not re.search(ANY_START_LINE, addresses)
    assert len(re.findall(ANY_START_LINE, rest)) == count
