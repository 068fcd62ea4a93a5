"""Starts and stops the fakekafka command."""

import json
import os
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from functools import cache
from importlib import metadata
from pathlib import Path
from typing import IO

from fakekafka import _ending
from fakekafka._broker import Broker

__tracebackhide__ = True

# For the pytest plugin: the brokers that start is running, and the functions that it
# calls before it stops one.
running: list[Broker] = []
before_stop: list[Callable[[Broker], None]] = []

_VARIABLES = (
    "KAFKA_BOOTSTRAP_SERVERS",
    "FAKEKAFKA_HTTP_URL",
    "FAKEKAFKA_HTTP_TOKEN",
    "SCHEMA_REGISTRY_URL",
    "FAKEKAFKA_TLS_DIR",
)

# "fakekafka run" stops the broker when its command exits. This command reports the
# addresses and waits for a line. Its input also ends if the test process is killed, so
# no broker outlives its test, on any operating system.
_COMMAND = f"""
import json, os, sys
print(json.dumps([os.environ.get(name, "") for name in {_VARIABLES!r}]), flush=True)
sys.stdin.readline()
"""

_STOP_SECONDS = 30


@cache
def _installed_binary() -> str | None:
    """Return this package's binary, which is not on PATH in an inactive virtualenv."""
    with suppress(metadata.PackageNotFoundError):
        for file in metadata.files("fakekafka") or []:
            path = str(file.locate())
            if file.name in ("fakekafka", "fakekafka.exe") and os.path.isfile(path):
                return path
    return None


def _binary() -> str:
    path = os.environ.get("FAKEKAFKA") or _installed_binary()
    path = path or shutil.which("fakekafka")
    if not path:
        raise RuntimeError("the fakekafka command is missing; set FAKEKAFKA to it")
    return path


@contextmanager
def start(*flags: str | float | os.PathLike[str]) -> Iterator[Broker]:
    """Run a broker on free ports during a with block.

    The arguments are flags of the fakekafka command, as in start("-topic", "orders:6").
    The broker's log is written to sys.stderr when the block ends. If the broker cannot
    start, start raises RuntimeError with the cause. If a fault never acted, the end of
    the block raises AssertionError.
    """
    arguments = [_argument(flag) for flag in flags]
    if arguments and not arguments[0].startswith("-"):
        raise ValueError("the first argument is not a flag of the fakekafka command")
    python = [sys.executable, "-I", "-S", "-c", _COMMAND]
    with tempfile.TemporaryFile() as log:
        process = _launch([_binary(), "run", *arguments, *python], log)
        broker = None
        try:
            broker = _read_broker(process)
            if broker:
                with _supervise(broker):
                    yield broker
        finally:
            output = _stop(process)
            log.seek(0)
            text = (log.read() + output).decode(errors="replace")
            if broker:
                sys.stderr.write(text)
    if not broker:
        raise RuntimeError(f"fakekafka did not start:\n{text.strip()}")


def _launch(command: list[str], log: IO[bytes]) -> subprocess.Popen[bytes]:
    try:
        return subprocess.Popen(
            command,
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=log,
            env={k: v for k, v in os.environ.items() if k not in _VARIABLES},
            # After Ctrl-C, clients still need the broker to close. Windows ignores
            # start_new_session, and only Windows has the flag.
            start_new_session=True,
            creationflags=getattr(subprocess, "CREATE_NEW_PROCESS_GROUP", 0),
        )
    except OSError as error:
        # pytest would print the arguments of Popen, which may have a password.
        raise error.with_traceback(None) from None


def _argument(flag: str | float | os.PathLike[str]) -> str:
    if isinstance(flag, bool) or not isinstance(flag, (str, int, float, os.PathLike)):
        # A list or bytes may have a password.
        what = flag if isinstance(flag, bool | None) else type(flag).__name__
        raise TypeError(f"a flag is a string, a number or a path, not {what}")
    return os.fspath(flag) if isinstance(flag, os.PathLike) else str(flag)


@contextmanager
def _supervise(broker: Broker) -> Iterator[None]:
    """List the broker as running, and check its faults at the end of the block."""
    running.append(broker)
    try:
        yield
        if problems := _ending.finish(broker):
            raise AssertionError("\n".join(problems))
    except Exception:
        if not before_stop:  # otherwise the plugin reports it
            print(
                "fakekafka timeline",
                _ending.timeline(broker),
                sep="\n",
                file=sys.stderr,
            )
        raise
    finally:
        running.remove(broker)
        for function in before_stop:
            function(broker)


def _read_broker(process: subprocess.Popen[bytes]) -> Broker | None:
    """Wait until the broker is ready. Return None if it exits instead."""
    assert process.stdout
    for line in process.stdout:
        if line.startswith(b'["'):
            bootstrap, url, token, registry, tls = json.loads(line)
            tls_dir = Path(tls) if tls else None
            return Broker(bootstrap, url, token, registry or None, tls_dir)
    return None


def _stop(process: subprocess.Popen[bytes]) -> bytes:
    """Stop the broker and return the rest of its standard output."""
    try:
        # Closing the input is not enough if a forked process has inherited the pipe.
        return process.communicate(b"\n", timeout=_STOP_SECONDS)[0]
    except subprocess.TimeoutExpired:  # its text has the flags, and so their passwords
        raise RuntimeError(f"fakekafka did not stop in {_STOP_SECONDS} s") from None
    finally:
        process.kill()  # does nothing if it has exited
        process.wait()
