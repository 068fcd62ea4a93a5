"""Tests that no error repeats the password in a flag."""

import subprocess
from pathlib import Path
from typing import Any

import fakekafka
import pytest

USER = "alice:horse7"


def failure_of(*flags: Any) -> str:
    """Return what pytest prints for a broker with these flags, from fakekafka down."""
    with (
        pytest.raises((OSError, RuntimeError, TypeError, ValueError)) as failure,
        fakekafka.start(*flags),
    ):
        pass
    failure.traceback = failure.traceback[1:]  # this function has the flags too
    text = str(failure.getrepr(funcargs=True, truncate_args=False))
    assert "horse7" not in text
    return text


def test_malformed_flags() -> None:
    assert "not a flag" in failure_of("user " + USER)
    assert "not list" in failure_of(["-user", USER])
    assert "did not start" in failure_of("-user " + USER)


def test_missing_command(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    monkeypatch.setenv("FAKEKAFKA", str(tmp_path / "missing"))
    assert "FileNotFoundError" in failure_of("-user", USER)


def test_broker_that_does_not_stop(monkeypatch: pytest.MonkeyPatch) -> None:
    def communicate(self: subprocess.Popen[bytes], *_: object, timeout: int) -> None:
        original(self, b"\n")
        raise subprocess.TimeoutExpired(self.args, timeout)

    original = subprocess.Popen.communicate
    monkeypatch.setattr(subprocess.Popen, "communicate", communicate)
    assert "did not stop" in failure_of("-user", USER)
