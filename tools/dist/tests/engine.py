"""A pytest plugin that runs the image in the engine of tools/docker/with-engine."""

import json
import os
import re
import subprocess
import threading
import uuid
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import pytest

import artifacts

# with-engine removes everything that has this label, and the tags of this repository.
LABEL = os.environ["FAKEKAFKA_DOCKER_RUN"]
REPOSITORY = f"localhost/{LABEL}"
IMAGE = f"{REPOSITORY}:8.0.0"

CHECKOUT = Path(os.environ["CHECKOUT"])
PROGRAMS = Path(os.environ["PROGRAMS"])  # from tools/docker/build-programs

# Only a failing test waits this long.
TIMEOUT = 300


def pytest_configure(config: pytest.Config) -> None:
    config.addinivalue_line("markers", "soak: runs only with check -all")


def docker(*args: str | Path) -> str:
    return subprocess.check_output(["docker", *args], text=True, timeout=TIMEOUT)


@pytest.fixture(scope="session", autouse=True)
def loaded_image() -> None:
    name = f"localhost/fakekafka:{artifacts.VERSION}"
    assert not docker("images", "--quiet", name), f"the test would replace {name}"
    assert docker("load", "--input", artifacts.IMAGE) == f"Loaded image: {name}\n"
    docker("tag", name, IMAGE)
    docker("image", "rm", name)


def create(kind: str) -> str:
    """Create a volume or a network, and return its name."""
    name = f"{LABEL}-{uuid.uuid4().hex}"
    docker(kind, "create", "--label", LABEL, name)
    return name


def read_until(process: subprocess.Popen[str], pattern: str) -> str:
    """Return the output up to the first line that contains the pattern."""
    assert process.stdout
    timer, text = threading.Timer(TIMEOUT, process.kill), ""
    timer.start()
    try:
        for line in process.stdout:
            text += line
            if re.search(pattern, line):
                return text
    finally:
        timer.cancel()
    pytest.fail(f"the output has no line with {pattern}:\n{text}")


class Container:
    def __init__(self, name: str) -> None:
        self.name = name
        self._has_client = False

    def inspect(self) -> Any:
        return json.loads(docker("inspect", self.name))[0]

    def exec(self, *command: str) -> str:
        return docker("exec", self.name, *command)

    def client(self, *args: str) -> dict[str, list[str]]:
        """Run tools/docker/client in the container, and return its result."""
        if not self._has_client:
            docker("cp", PROGRAMS / "client", f"{self.name}:/tmp/client")
            self._has_client = True
        return dict(json.loads(self.exec("/tmp/client", *args)))


class Attached(Container):
    """A container whose standard output is that of a process."""

    def __init__(self, name: str, process: subprocess.Popen[str]) -> None:
        super().__init__(name)
        self.process = process

    def ready(self) -> str:
        return artifacts.read_ready(self.process)

    def wait(self) -> tuple[int, str]:
        """Return the exit code and the rest of the output."""
        assert self.process.stdout
        code = self.process.wait(TIMEOUT)
        return code, self.process.stdout.read()

    def stop(self, signal: str = "TERM") -> int:
        docker("kill", "--signal", signal, self.name)
        return self.wait()[0]


@contextmanager
def run(
    *command: str, env: dict[str, str] | None = None, options: Sequence[str] = ()
) -> Iterator[Attached]:
    """Run the image. The options are those of docker run."""
    variables = [f"--env={name}={value}" for name, value in (env or {}).items()]
    create = ["create", "--pull=never", "--label", LABEL, *variables, *options]
    name = docker(*create, IMAGE, *command).strip()
    start = ["docker", "start", "--attach", name]
    with subprocess.Popen(start, stdout=subprocess.PIPE, text=True) as process:
        try:
            yield Attached(name, process)
        finally:
            docker("rm", "--force", name)


def output(*command: str) -> str:
    """Return the output of a command that succeeds in a new container."""
    return docker("run", "--rm", "--pull=never", "--label", LABEL, IMAGE, *command)
