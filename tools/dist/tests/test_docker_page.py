"""Runs the routes of docs/replace-container.md from the page's text.

They use port 9092, which is free in the network namespace of the temporary engine.
"""

import os
import re
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest

import artifacts
import engine

PAGE = (engine.CHECKOUT / "docs/replace-container.md").read_text()

# A project's tests, which know nothing of fakekafka. They print the topics.
RUN_TESTS = f"""#!{sys.executable}
import os, sys
sys.path.append({str(Path(__file__).parent)!r})
import artifacts
from confluent_kafka import Producer

address = os.environ.get("KAFKA_BROKERS", "localhost:9092")
artifacts.round_trip(address)
topics = Producer({{"bootstrap.servers": address}}).list_topics().topics
print(*sorted(f"{{n}}:{{len(t.partitions)}}" for n, t in topics.items() if n[0] != "_"))
"""


@pytest.fixture(autouse=True)
def project(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("PATH", str(tmp_path), prepend=os.pathsep)
    artifacts.output("tar", "-xzf", artifacts.ARCHIVE, "fakekafka")
    Path("run-tests").write_text(RUN_TESTS)
    Path("run-tests").chmod(0o755)


def blocks(heading: str) -> list[str]:
    section = PAGE.split(f"\n## {heading}\n")[1].split("\n## ")[0]
    return re.findall(r"(?s)```\w+\n(.*?)```", section)


def side(diff: str, sign: str) -> str:
    """Return the text before a diff for "-", and the text after it for "+"."""
    return "".join(line[1:] for line in diff.splitlines(True) if line[0] in sign + " ")


def shell(script: str) -> str:
    return artifacts.output("sh", "-ec", script).strip()


def write_compose_file(image: str) -> None:
    rest = 'ports: ["9092:9092"], environment: [KAFKA_NUM_PARTITIONS=3]'
    Path("compose.yaml").write_text(f"services: {{kafka: {{image: {image}, {rest}}}}}")


def test_fixed_address() -> None:
    port, variable = blocks("A fixed address")
    assert shell(port) == "greetings:1"
    assert shell(variable) == "greetings:1"


def test_compose() -> None:
    known, override, unknown = blocks("Compose")
    write_compose_file("confluentinc/confluent-local:7.6.0")
    assert shell(known) == "greetings:3"

    write_compose_file("lensesio/fast-data-dev")
    with pytest.raises(subprocess.CalledProcessError):
        shell(known)
    Path("listener.yaml").write_text(override)
    assert shell(unknown) == "greetings:3"


def test_script() -> None:
    (diff,) = blocks("A docker run script")
    assert shell(side(diff, "+")) == "greetings:3 orders:3"


def test_workflow(monkeypatch: pytest.MonkeyPatch) -> None:
    (diff,) = blocks("Services in a workflow")
    Path("ci.yml").write_text(side(diff, "-"))
    assert "docs/replace-container.md" in shell("! fakekafka -compose ci.yml 2>&1")

    workflow = side(diff, "+")
    install, test = re.findall(r"run: (.*)", workflow)
    # tools/modules/install runs the line of that page.
    assert f"    {install}\n" in (engine.CHECKOUT / "docs/ci.md").read_text()
    for name, value in re.findall(r"env: {(\w+): (\w+)}", workflow):
        monkeypatch.setenv(name, value)
    assert shell(test) == "greetings:3"


def test_generic_container() -> None:
    (code,) = blocks("Testcontainers in other languages")
    names: dict[str, Any] = {}
    exec(code.replace("localhost/fakekafka:8.0.0", engine.IMAGE), names)  # noqa: S102
    with names["kafka"].with_kwargs(labels={engine.LABEL: ""}) as kafka:
        assert shell("./run-tests") == "greetings:3"
        assert b"-data-dir" not in b"".join(kafka.get_logs())
