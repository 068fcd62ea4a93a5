"""Starts a fakekafka for each test. Set FAKEKAFKA if the binary is not on PATH."""

import os
import subprocess
from collections.abc import Iterable, Iterator

import pytest

from broker import Broker


def _after(prefix: str, lines: Iterable[str]) -> str:
    for line in lines:
        if line.startswith(prefix):
            return line.removeprefix(prefix).strip()
    raise RuntimeError("fakekafka exited during startup; see its standard error")


@pytest.fixture
def kafka() -> Iterator[Broker]:
    """Run a broker on free ports."""
    binary = os.environ.get("FAKEKAFKA", "fakekafka")
    command = [binary, "-listen", "127.0.0.1:0", "-http", "127.0.0.1:0"]
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as process:
        assert process.stdout
        try:
            yield Broker(
                bootstrap=_after("fakekafka ready on", process.stdout),
                url=_after("web page and HTTP API:", process.stdout),
            )
        finally:
            process.terminate()
