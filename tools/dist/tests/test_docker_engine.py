"""Tests tools/docker/with-engine, with the engine of these tests as the named one."""

import os
import subprocess
from pathlib import Path

import pytest

import engine
from engine import docker


def with_engine(script: str, **env: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run(
        [engine.CHECKOUT / "tools/docker/with-engine", "sh", "-ec", script],
        env={**os.environ, **env},
        capture_output=True,
        check=False,
        text=True,
        timeout=engine.TIMEOUT,
    )


def contents() -> set[str]:
    lists = [
        "container ls --all --format {{.Names}}",
        "network ls --format {{.Name}}",
        "volume ls --format {{.Name}}",
        "image ls --format {{.Repository}}:{{.Tag}}",
    ]
    return {name for line in lists for name in docker(*line.split()).split()}


def test_removes_only_what_the_command_has_created() -> None:
    script = f"""
        run=$FAKEKAFKA_DOCKER_RUN
        docker tag {engine.IMAGE} localhost/$run:1
        for label in $run com.docker.compose.project=$COMPOSE_PROJECT_NAME; do
          name=$run-${{#label}}
          docker network create --label $label $name
          docker volume create --label $label $name
          docker run --detach --name $name --label $label --network $name \\
            --volume $name:/data localhost/$run:1
        done
        exit 7
    """
    others = {engine.create("network"), engine.create("volume"), engine.IMAGE}
    with engine.run() as container:
        container.ready()
        before = contents()
        result = with_engine(script)
        assert result.returncode == 7, result.stderr
        assert others <= contents() == before
        assert container.inspect()["State"]["Running"]


@pytest.mark.parametrize(
    ("host", "message"),
    [
        ("", "run tools/docker/install first"),
        ("{tmp}/socket", "must have the form unix:///PATH"),
        ("unix://{tmp}/socket", "no engine responds at unix://"),
    ],
)
def test_ignores_docker_host(tmp_path: Path, host: str, message: str) -> None:
    assert os.environ["DOCKER_HOST"]
    env = {"FAKEKAFKA_DOCKER_HOST": host.format(tmp=tmp_path)}
    result = with_engine("echo ran", XDG_CACHE_HOME=str(tmp_path), **env)
    assert (result.returncode, result.stdout) == (2, "")
    assert message in result.stderr
