"""Runs the unpacked image as a container engine would.

This needs root, and network and mount namespaces of its own; see ../check.
"""

import os
import re
import signal
import socket
import subprocess
import tempfile
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest

import artifacts

HOSTNAME = socket.gethostname()


class Image:
    """The image's file system, which its containers share."""

    def __init__(self, root: Path) -> None:
        self.root = root
        self.config = artifacts.unpack_image(root)
        # What an engine adds.
        hosts = f"127.0.0.1 localhost\n127.0.0.2 kafka {HOSTNAME}\n"
        (root / "etc/hosts").write_text(hosts)
        os.mknod(root / "dev/null", 0o020000, os.makedev(1, 3))
        (root / "dev/null").chmod(0o666)
        artifacts.output("chroot", root, "/bin/ip", "link", "set", "lo", "up")

    def inside(self, env: dict[str, str], user: str = "") -> list[str]:
        """Return the prefix of a command that runs in the image."""
        variables = [*self.config["Env"], *(f"{k}={v}" for k, v in env.items())]
        chroot = ["chroot", f"--userspec={user or self.config['User']}", str(self.root)]
        cd = ["/bin/sh", "-c", 'cd "$0" && exec "$@"', self.config["WorkingDir"]]
        return [*chroot, *cd, "/usr/bin/env", "-i", *variables]

    @contextmanager
    def run(
        self,
        *command: str,
        env: dict[str, str] | None = None,
        user: str = "",
        entrypoint: list[str] | None = None,
    ) -> Iterator["Container"]:
        """Run the entry point as process 1 of a new container."""
        unshare = ["unshare", "--pid", "--fork", f"--mount-proc={self.root}/proc"]
        inside = self.inside(env or {}, user)
        line = [*unshare, *inside, *(entrypoint or self.config["Entrypoint"]), *command]
        with subprocess.Popen(line, stdout=subprocess.PIPE, text=True) as process:
            container = Container(process, inside)
            try:
                yield container
            finally:
                container.kill()


class Container:
    def __init__(self, process: subprocess.Popen[str], inside: list[str]) -> None:
        self.process = process
        self._inside = inside

    @property
    def pid(self) -> int:
        (pid,) = artifacts.children(self.process.pid)
        return pid

    def ready(self) -> str:
        return artifacts.read_ready(self.process)

    def await_line(self, pattern: str) -> str:
        """Return the log up to the first line that contains the pattern."""
        assert self.process.stdout
        timer, log = threading.Timer(artifacts.TIMEOUT, self.kill), ""
        timer.start()
        try:
            for line in self.process.stdout:
                log += line
                if re.search(pattern, line):
                    return log
        finally:
            timer.cancel()
        pytest.fail(f"the log has no line with {pattern}:\n{log}")

    def exec(self, check: str | list[str]) -> list[str]:
        """Return the command that runs a health check in the container."""
        command = ["/bin/sh", "-c", check] if isinstance(check, str) else check
        enter = ["nsenter", f"--target={self.pid}", "--pid", "--mount"]
        return [*enter, *self._inside, *command]

    def wait(self) -> tuple[int, str]:
        text, _ = self.process.communicate(timeout=artifacts.TIMEOUT)
        return self.process.returncode, text

    def stop(self, sig: signal.Signals = signal.SIGTERM) -> int:
        os.kill(self.pid, sig)
        return self.wait()[0]

    def kill(self) -> None:
        for pid in artifacts.children(self.process.pid):
            os.kill(pid, signal.SIGKILL)


@pytest.fixture
def image() -> Iterator[Image]:
    with tempfile.TemporaryDirectory() as root:
        # The temporary directory's file system may not allow devices.
        artifacts.output("mount", "-t", "tmpfs", "tmpfs", root)
        try:
            yield Image(Path(root))
        finally:
            artifacts.output("umount", "--lazy", root)
