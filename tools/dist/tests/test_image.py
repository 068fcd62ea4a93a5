"""Tests the image as a Compose file uses it."""

import os
import signal
import socket
import subprocess

import pytest

import artifacts
from engine import Image

APACHE = {
    "KAFKA_NODE_ID": "1",
    "KAFKA_PROCESS_ROLES": "broker,controller",
    "KAFKA_LISTENERS": "DOCKER://:29092,HOST://:9092,CONTROLLER://:9093",
    "KAFKA_ADVERTISED_LISTENERS": "DOCKER://kafka:29092,HOST://localhost:9092",
    "KAFKA_LISTENER_SECURITY_PROTOCOL_MAP": "DOCKER:PLAINTEXT,HOST:PLAINTEXT,"
    "CONTROLLER:PLAINTEXT",
    "KAFKA_INTER_BROKER_LISTENER_NAME": "DOCKER",
    "KAFKA_CONTROLLER_LISTENER_NAMES": "CONTROLLER",
    "KAFKA_CONTROLLER_QUORUM_VOTERS": "1@kafka:9093",
    "KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR": "1",
    "KAFKA_CREATE_TOPICS": "orders:3:1",
}

SERVER = "--bootstrap-server localhost:9092"

# A string is the CMD-SHELL form of a health check, and a list is the CMD form.
HEALTH_CHECKS: list[str | list[str]] = [
    ["nc", "-z", "localhost", "9092"],
    "nc -z localhost 9092 || exit -1",
    "nc -vz -w 2 kafka 29092 || exit 1",
    "timeout 30 nc -zv 127.0.0.1 9092",
    ["bash", "-c", "echo > /dev/tcp/localhost/9092"],
    ["/bin/bash", "-c", "exec 3<>/dev/tcp/kafka/29092"],
    "timeout 30 bash -c '</dev/tcp/localhost/9092'",
    "netstat -ltn | grep -q ':9092 '",
    "wget -qO- http://127.0.0.1:9780/healthz",
    ["kafka-topics", "--bootstrap-server", "kafka:29092", "--list"],
    ["kafka-topics.sh", "--list", *SERVER.split(), "||", "exit 1"],
    f"kafka-topics {SERVER} --list > /dev/null 2>&1 || exit 1",
    f"kafka-topics.sh {SERVER} --list | grep -q '^orders$'",
    f"/opt/kafka/bin/kafka-topics.sh {SERVER} --describe --topic orders",
    "/opt/bitnami/kafka/bin/kafka-topics.sh --list --bootstrap-server=127.0.0.1:9092",
    f"kafka-topics {SERVER} --create --if-not-exists --topic health &>/dev/null",
    f"echo acks=1 > /tmp/c && kafka-topics {SERVER} --list --command-config /tmp/c",
    ["bash", "-lc", f"unset JMX_PORT; kafka-topics.sh {SERVER} --list"],
    ["kafka-broker-api-versions", *SERVER.split()],
    ["/usr/bin/kafka-broker-api-versions", "--bootstrap-server=kafka:29092"],
    f"/opt/kafka/bin/kafka-broker-api-versions.sh {SERVER} > /dev/null 2>&1",
    f"kafka-broker-api-versions.sh {SERVER} | awk '/id: 1/' | grep -c localhost",
    "/opt/kafka/bin/kafka-cluster.sh cluster-id --bootstrap-server :9092 || exit 1",
    f"kafka-cluster cluster-id {SERVER} | sed -n 's/^Cluster ID: //p' | grep .",
    "cub kafka-ready -b kafka:29092 1 30",
]


def test_version_and_licenses(image: Image) -> None:
    with image.run("-version") as container:
        assert container.wait() == (0, artifacts.VERSION_LINE)
    doc = image.root / "usr/share/doc"
    assert (
        "franz-go" in (doc / "fakekafka/TOOLBOX_THIRD_PARTY_LICENSES.txt").read_text()
    )
    assert " busybox=" in (doc / "fakekafka/DEBIAN_SOURCES.txt").read_text()
    assert "GPL" in (doc / "bash/copyright").read_text()
    assert (image.root / "usr/share/common-licenses/GPL-2").is_file()


def test_every_link_leads_to_a_program(image: Image) -> None:
    applets = artifacts.output(*image.inside({}), "busybox", "--list").split()
    for path in (image.root / "usr/bin").iterdir():
        if path.is_symlink() and os.readlink(path) == "busybox":
            assert path.name in applets
    broken = ["find", "/usr", "/opt", "/etc", "-follow", "-type", "l"]
    assert artifacts.output(*image.inside({}), *broken) == ""


def test_without_settings(image: Image) -> None:
    with image.run() as container:
        assert container.ready() == "localhost:9092"
        assert artifacts.output(*container.exec("id -un")) == "appuser\n"
        socket.create_connection(("127.0.0.2", 9092)).close()
        artifacts.round_trip("localhost:9092")
        assert container.stop() == 0


@pytest.mark.parametrize(
    ("env", "user", "directory"),
    [
        (APACHE, "", "var/lib/kafka/data"),
        ({**APACHE, "KAFKA_LOG_DIRS": "/tmp/logs"}, "501:20", "tmp/logs"),
        ({"KAFKA_CFG_NODE_ID": "0"}, "1001:0", "bitnami/kafka/data"),
        ({"KAFKA_ADVERTISED_HOST_NAME": "localhost"}, "0:0", "var/lib/kafka/data"),
    ],
)
def test_restart_keeps_records(
    image: Image, env: dict[str, str], user: str, directory: str
) -> None:
    with image.run(env=env, user=user) as container:
        container.ready()
        artifacts.produce("127.0.0.2:9092", "orders", b"kept")
        assert container.stop(signal.SIGINT) == 0
    assert list((image.root / directory).iterdir())
    command = ["bash", "-c", "true && exec /etc/confluent/docker/run"]
    with image.run(*command, env=env, user=user) as container:
        container.ready()
        assert artifacts.consume("localhost:9092", "orders") == b"kept"
        assert container.stop() == 0


def test_health_checks_pass(image: Image) -> None:
    with image.run(env=APACHE) as container:
        container.ready()
        for check in HEALTH_CHECKS:
            artifacts.output(*container.exec(check))
        # "timeout" leaves an orphan, which stays a zombie unless process 1 reaps it.
        artifacts.wait_until(lambda: len(artifacts.children(container.pid)) == 1)


def test_health_checks_fail_without_a_broker(image: Image) -> None:
    with image.run(
        "sh", "-c", "echo fakekafka ready on nothing; sleep 600"
    ) as container:
        container.ready()
        checks = [subprocess.Popen(container.exec(check)) for check in HEALTH_CHECKS]
        # Some tools wait for the broker, so the engine's timeout fails their check.
        with pytest.raises(subprocess.TimeoutExpired):
            container.process.wait(3)
        assert container.stop() == 128 + signal.SIGTERM
        assert [c for c, p in zip(HEALTH_CHECKS, checks) if p.wait() == 0] == []


def test_init_service_waits_for_the_broker(image: Image) -> None:
    script = """
        set -euo pipefail
        exec 2>&1
        topics=(invoices refunds)
        for topic in "${topics[@]}"; do
          kafka-topics --bootstrap-server kafka:29092 --create --if-not-exists \\
            --topic "$topic" --partitions 2 --replication-factor 1
        done
        kafka-topics --bootstrap-server kafka:29092 --list
    """
    with image.run("bash", "-c", script) as init:
        assert init.process.stdout
        assert init.process.stdout.readline().startswith("waiting for kafka:29092")
        with image.run("-topic", "audit", env=APACHE) as broker:
            broker.ready()
            created = "Created topic invoices.\nCreated topic refunds.\n"
            assert init.wait() == (0, created + "audit\ninvoices\norders\nrefunds\n")


@pytest.mark.parametrize(
    ("command", "code"),
    [(["sh", "-c", "exit 7"], 7), (["kafka-configs"], 127), (["-brokers", "x"], 2)],
)
def test_exit_code(image: Image, command: list[str], code: int) -> None:
    with image.run(*command) as container:
        assert container.wait() == (code, "")
