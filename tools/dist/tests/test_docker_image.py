"""Tests the image under Docker, as a Compose file uses it."""

import re
import subprocess

import pytest

import artifacts
import engine

PUBLISHED = ["--publish=127.0.0.1:9092:9092", "--hostname=kafka"]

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


def arguments(check: str | list[str]) -> list[str]:
    return ["/bin/sh", "-c", check] if isinstance(check, str) else check


def test_version_and_licenses() -> None:
    assert engine.output("-version") == artifacts.VERSION_LINE
    script = """
        set -ex
        cd /usr/share/doc
        grep -q franz-go fakekafka/TOOLBOX_THIRD_PARTY_LICENSES.txt
        grep -q ' busybox=' fakekafka/DEBIAN_SOURCES.txt
        grep -q GPL bash/copyright
        test -f /usr/share/common-licenses/GPL-2
    """
    assert engine.output("sh", "-c", script) == ""


def test_every_link_leads_to_a_program() -> None:
    applets = engine.output("busybox", "--list").split()
    script = 'cd /usr/bin; for f in *; do echo "$f $(readlink "$f")"; done'
    links = re.findall(r"(?m)^(\S+) busybox$", engine.output("sh", "-c", script))
    assert "grep" in links and set(links) <= set(applets)
    assert engine.output("find", "/usr", "/opt", "/etc", "-follow", "-type", "l") == ""


def test_without_settings() -> None:
    with engine.run(options=PUBLISHED) as container:
        assert container.ready() == "localhost:9092"
        assert container.exec("id", "-un") == "appuser\n"
        artifacts.round_trip("localhost:9092")
        assert container.stop() == 0


@pytest.mark.parametrize(
    ("env", "user", "volume", "directory"),
    [
        (APACHE, "", "/var/lib/kafka/data", ""),
        ({**APACHE, "KAFKA_LOG_DIRS": "/tmp/logs"}, "501:20", "/tmp", "logs"),
        ({"KAFKA_CFG_NODE_ID": "0"}, "1001:0", "/bitnami/kafka", "data"),
        ({"KAFKA_ADVERTISED_HOST_NAME": "localhost"}, "0:0", "/var/lib/kafka", "data"),
    ],
)
def test_volume_keeps_records(
    env: dict[str, str], user: str, volume: str, directory: str
) -> None:
    mount = f"--volume={engine.create('volume')}:{volume}"
    options = [*PUBLISHED, mount, f"--user={user}"]
    with engine.run(env=env, options=options) as container:
        container.ready()
        artifacts.produce("127.0.0.1:9092", "orders", b"kept")
        assert container.exec("ls", f"{volume}/{directory}")
        assert container.stop("INT") == 0
    command = ["bash", "-c", "true && exec /etc/confluent/docker/run"]
    with engine.run(*command, env=env, options=options) as container:
        container.ready()
        assert artifacts.consume("localhost:9092", "orders") == b"kept"
        assert container.stop() == 0


def test_health_checks_pass() -> None:
    with engine.run(env=APACHE, options=["--hostname=kafka"]) as container:
        container.ready()
        for check in HEALTH_CHECKS:
            container.exec(*arguments(check))
        # "timeout" leaves an orphan, which stays a zombie unless process 1 reaps it.
        children = "cat /proc/[0-9]*/stat | awk '$4 == 1' | wc -l"
        artifacts.wait_until(lambda: container.exec("sh", "-c", children) == "1\n")


def test_health_checks_fail_without_a_broker() -> None:
    command = ["sh", "-c", "echo fakekafka ready on nothing; sleep 3600"]
    with engine.run(*command, options=["--hostname=kafka"]) as container:
        container.ready()
        # Some tools wait for the broker, so only a time limit fails their check.
        script = 'timeout -s KILL 3 "$@" &> /dev/null'
        limited = ["docker", "exec", container.name, "bash", "-c", script, "bash"]
        checks = [subprocess.Popen(limited + arguments(c)) for c in HEALTH_CHECKS]
        codes = [check.wait(engine.TIMEOUT) for check in checks]
        assert [c for c, code in zip(HEALTH_CHECKS, codes) if code == 0] == []
        assert container.stop() == 143  # SIGTERM


def test_init_service_waits_for_the_broker() -> None:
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
    network = [f"--network={engine.create('network')}"]
    # An engine without a route out does not respond to queries for an unknown name.
    dns = ["--dns-option=timeout:1", "--dns-option=attempts:1", "--dns-search=."]
    with engine.run("bash", "-c", script, options=network + dns) as init:
        assert engine.read_until(init.process, "").startswith("waiting for kafka:29092")
        options = [*network, "--network-alias=kafka"]
        with engine.run("-topic", "audit", env=APACHE, options=options) as broker:
            broker.ready()
            created = "Created topic invoices.\nCreated topic refunds.\n"
            assert init.wait() == (0, created + "audit\ninvoices\norders\nrefunds\n")


@pytest.mark.parametrize(
    ("command", "code"),
    [(["sh", "-c", "exit 7"], 7), (["kafka-configs"], 127), (["-brokers", "x"], 2)],
)
def test_exit_code(command: list[str], code: int) -> None:
    with engine.run(*command) as container:
        assert container.wait() == (code, "")
