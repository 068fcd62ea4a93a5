"""Finds the artifacts under test, and runs the job that each of them must do."""

import hashlib
import json
import os
import platform
import subprocess
import tarfile
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

from confluent_kafka import Consumer, Producer

DIRECTORY = Path(os.environ["ARTIFACTS"])
ARCH = {"x86_64": "amd64", "aarch64": "arm64"}[platform.machine()]
(ARCHIVE,) = DIRECTORY.glob(f"fakekafka_*_linux_{ARCH}.tar.gz")
VERSION = ARCHIVE.name.split("_")[1]
VERSION_LINE = f"fakekafka {VERSION}, tested against Apache Kafka 4.3.1\n"
IMAGE = DIRECTORY / f"fakekafka_{VERSION}_linux_{ARCH}.oci.tar"

# Only a failing test waits this long.
TIMEOUT = 60


def output(*command: str | Path) -> str:
    return subprocess.check_output(command, text=True, timeout=TIMEOUT)


def read_image() -> tuple[dict[str, Any], list[bytes]]:
    """Return the configuration and the layers, found as an OCI runtime finds them."""
    with tarfile.open(IMAGE) as archive:

        def read(name: str) -> bytes:
            file = archive.extractfile(name)
            assert file
            return file.read()

        def path(descriptor: dict[str, str]) -> str:
            return "blobs/" + descriptor["digest"].replace(":", "/")

        def blob(descriptor: dict[str, Any]) -> bytes:
            data = read(path(descriptor))
            assert descriptor["digest"] == "sha256:" + hashlib.sha256(data).hexdigest()
            assert descriptor["size"] == len(data)
            return data

        assert json.loads(read("oci-layout")) == {"imageLayoutVersion": "1.0.0"}
        (descriptor,) = json.loads(read("index.json"))["manifests"]
        manifest = json.loads(blob(descriptor))
        assert json.loads(read("manifest.json")) == [
            {
                "Config": path(manifest["config"]),
                "RepoTags": [f"localhost/fakekafka:{VERSION}"],
                "Layers": [path(layer) for layer in manifest["layers"]],
            }
        ]
        layers = [blob(layer) for layer in manifest["layers"]]
        return json.loads(blob(manifest["config"])), layers


def unpack_image(root: Path) -> dict[str, Any]:
    """Unpack the image's file system and return how to run it."""
    image, layers = read_image()
    assert (image["os"], image["architecture"]) == ("linux", ARCH)
    for layer in layers:
        subprocess.run(["tar", "-xzp", "-C", root], input=layer, check=True)
    root.chmod(0o755)
    return dict(image["config"])


def read_ready(process: subprocess.Popen[str]) -> str:
    """Return the address in the broker's first line."""
    assert process.stdout
    prefix, _, address = process.stdout.readline().strip().rpartition(" ")
    assert prefix == "fakekafka ready on"
    return address


def wait_until(condition: Callable[[], object]) -> None:
    deadline = time.monotonic() + TIMEOUT
    while not condition():
        assert time.monotonic() < deadline
        time.sleep(0.01)


def processes() -> dict[int, tuple[int, str]]:
    """Return the parent and the state of each process."""
    found = {}
    for name in filter(str.isdigit, os.listdir("/proc")):
        try:
            stat = Path("/proc", name, "stat").read_text()
        except OSError:  # it has exited
            continue
        state, parent = stat.rpartition(")")[2].split()[:2]
        found[int(name)] = int(parent), state
    return found


def children(pid: int) -> list[int]:
    return [child for child, (parent, _) in processes().items() if parent == pid]


def produce(bootstrap: str, topic: str, value: bytes, **settings: str) -> None:
    errors = []
    producer = Producer({"bootstrap.servers": bootstrap, **settings})
    producer.produce(topic, value, on_delivery=lambda error, _: errors.append(error))
    producer.flush(TIMEOUT)
    assert errors == [None]


def consume(bootstrap: str, topic: str, **settings: str) -> bytes | None:
    consumer = Consumer(
        {
            "bootstrap.servers": bootstrap,
            "group.id": "readers",
            "auto.offset.reset": "earliest",
            **settings,
        }
    )
    try:
        consumer.subscribe([topic])
        message = consumer.poll(TIMEOUT)
        assert message is not None and message.error() is None
        return message.value()
    finally:
        consumer.close()


def round_trip(bootstrap: str, **settings: str) -> None:
    produce(bootstrap, "greetings", b"hello", **settings)
    assert consume(bootstrap, "greetings", **settings) == b"hello"
