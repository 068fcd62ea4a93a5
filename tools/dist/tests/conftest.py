"""Enables pytester and detailed assertions in the helpers, and provides a key store."""

import subprocess
from pathlib import Path

import pytest

pytest_plugins = ["pytester"]
pytest.register_assert_rewrite("artifacts")


@pytest.fixture
def key_store(tmp_path: Path) -> Path:
    """Return a key store with the password "secret". ca.pem is beside it."""
    for line in (
        (
            "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout key"
            " -out ca.pem -subj /CN=kafka -addext subjectAltName=DNS:localhost,DNS:kafka"
        ),
        "pkcs12 -export -inkey key -in ca.pem -passout pass:secret -out server.pfx",
    ):
        subprocess.run(["openssl", *line.split()], cwd=tmp_path, check=True)
    (tmp_path / "ca.pem").chmod(0o644)
    return tmp_path / "server.pfx"
