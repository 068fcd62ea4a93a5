"""Adds the fakekafka command to the wheel, and chooses the version and the platform tag.

tools/dist has compiled the command already. It sets FAKEKAFKA_WHEEL_BINARY to that file,
FAKEKAFKA_WHEEL_TARGET to a key of PLATFORMS, and FAKEKAFKA_WHEEL_VERSION.
"""

import os
import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Any, NoReturn

from hatchling.builders.hooks.plugin.interface import BuildHookInterface
from packaging.tags import platform_tags
from packaging.version import Version

CHECKOUT = Path(__file__).resolve().parent.parent.parent

# The macOS tags name the oldest release that Go supports. The Linux binary is static,
# so it runs with glibc and with musl.
PLATFORMS = {
    "linux_amd64": "manylinux_2_17_x86_64.musllinux_1_1_x86_64",
    "linux_arm64": "manylinux_2_17_aarch64.musllinux_1_1_aarch64",
    "darwin_amd64": "macosx_13_0_x86_64",
    "darwin_arm64": "macosx_13_0_arm64",
    "windows_amd64": "win_amd64",
}

# These replace the user's settings, while those for downloads and caches still apply.
# None is empty, because Go would then take the value from "go env -w".
GO_SETTINGS = {
    "CGO_ENABLED": "0",
    "GO111MODULE": "on",
    "GOAMD64": "v1",
    "GOARM64": "v8.0",
    "GOFLAGS": "-buildvcs=false",
    "GOWORK": "off",
}


class CommandHook(BuildHookInterface):  # type: ignore[type-arg]  # varies by release
    def initialize(self, version: str, build_data: dict[str, Any]) -> None:
        if self.target_name == "sdist":
            fail(
                "an sdist would lack the Go sources. Build a wheel instead, with"
                ' "python -m build --wheel" or "uv build --wheel".'
            )
        self.scratch = tempfile.TemporaryDirectory()
        binary = Path(self.scratch.name, "fakekafka")
        if compiled := os.environ.get("FAKEKAFKA_WHEEL_BINARY"):
            target = os.environ["FAKEKAFKA_WHEEL_TARGET"]
            platform = PLATFORMS[target]
            shutil.copyfile(compiled, binary)
        else:
            check_go()
            target, platform = native_target()
            compile_command(target, binary)
        binary.chmod(0o755)
        # Installers put a wheel's scripts on PATH, so the command starts without Python.
        name = "fakekafka.exe" if target.startswith("windows_") else "fakekafka"
        build_data["shared_scripts"][str(binary)] = name
        build_data.update(tag=f"py3-none-{platform}", pure_python=False)

    def finalize(
        self, version: str, build_data: dict[str, Any], artifact_path: str
    ) -> None:
        self.scratch.cleanup()


def fail(message: str) -> NoReturn:
    sys.exit(f"fakekafka: {message}")


def command_version() -> str:
    """Return the version that "fakekafka -version" prints, as tools/dist spells it."""
    if version := os.environ.get("FAKEKAFKA_WHEEL_VERSION"):
        return version
    commit = git("rev-parse", "HEAD")[:12]
    if not commit:
        return "0.0.0-dev"
    # An installer's own files and a virtual environment are not modifications.
    if git("status", "--porcelain", "--untracked-files=no"):
        return f"0.0.0-dev.g{commit}.dirty"
    tag = git("describe", "--tags", "--exact-match", "--match", "v[0-9]*")
    if re.fullmatch(r"v\d+\.\d+\.\d+(-(alpha|beta|rc)\.?\d+)?", tag):
        return tag[1:]
    return f"0.0.0-dev.g{commit}"


def python_version() -> str:
    """Return the same version, normalized as PEP 440 requires."""
    return str(Version(command_version().replace("-dev.g", "-dev+g")))


def git(*arguments: str) -> str:
    """Return git's output, or "" if git fails or the checkout has no repository."""
    if not (CHECKOUT / ".git").exists() or not shutil.which("git"):
        return ""
    command = ["git", "--no-optional-locks", *arguments]
    result = subprocess.run(command, cwd=CHECKOUT, capture_output=True, check=False)
    return "" if result.returncode else result.stdout.decode(errors="replace").strip()


def go(*arguments: str, **variables: str) -> subprocess.CompletedProcess[str]:
    """Run go in the checkout. Its errors go to our standard error."""
    return subprocess.run(
        ["go", *arguments],
        cwd=CHECKOUT,
        env={**os.environ, **GO_SETTINGS, **variables},
        stdout=subprocess.PIPE,
        text=True,
        check=False,
    )


def check_go() -> None:
    """Fail unless the Go sources and a Go that can compile them are present."""
    if not (CHECKOUT / "cmd/fakekafka").exists():
        fail(
            "this package compiles cmd/fakekafka, so it needs the whole repository."
            " Install clients/python from a checkout or a git URL."
        )
    go_mod = (CHECKOUT / "go.mod").read_text(encoding="utf-8")
    (needed,) = re.findall(r"(?m)^go (\S+)", go_mod)
    if not shutil.which("go"):
        problem = "go is not on PATH"
    # Unless GOTOOLCHAIN forbids it, an older Go downloads the needed one here.
    elif not (found := re.search(r"go(1[.\d]*\d)", go("version").stdout)):
        problem = '"go version" failed with the error above'
    elif Version(found[1]) < Version(needed):
        problem = f"PATH has {found[0]}"
    else:
        return
    fail(
        f"this package needs Go {needed} or later to compile its command, but {problem}.\n"
        "Install Go from https://go.dev/dl/ and try again, or install a wheel that was"
        " built on another machine (see docs/install.md)."
    )


def native_target() -> tuple[str, str]:
    """Return a target and a platform tag that this Python accepts.

    Python decides, because Go may be built for another architecture, as under Rosetta.
    """
    accepted = list(platform_tags())
    for target, platform in PLATFORMS.items():
        if any(tag in accepted for tag in platform.split(".")):
            return target, platform
    return "_".join(go("env", "GOHOSTOS", "GOHOSTARCH").stdout.split()), accepted[0]


def compile_command(target: str, binary: Path) -> None:
    system, architecture = target.split("_")
    flags = [
        "-trimpath",
        "-gcflags=all=-dwarf=false",  # as in CI, which then reuses its build cache
        f"-ldflags=-s -w -X main.version={command_version()}",
        f"-o={binary}",
    ]
    if go(
        "build", *flags, "./cmd/fakekafka", GOOS=system, GOARCH=architecture
    ).returncode:
        fail(
            '"go build" failed with the error above. The first build downloads Go'
            ' modules, so it needs access to the proxy in "go env GOPROXY".'
        )
