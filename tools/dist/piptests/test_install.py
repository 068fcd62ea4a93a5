"""Installs clients/python and builds its wheels, with only the needed tools on PATH."""

import os
import re
import shutil
import subprocess
import sys
import sysconfig
import time
import venv
import zipfile
from email import message_from_bytes
from pathlib import Path

import pytest

CHECKOUT = Path(__file__).resolve().parents[3]
LICENSES = ["LICENSE", "THIRD_PARTY_LICENSES.txt"]

# Uses the released names and the plugin's entry point, in an inactive virtualenv.
PROGRAM = """
from importlib import metadata
from fakekafka import Broker, Fault, Group, Match, Member, Record, Topic, start

package = metadata.distribution("fakekafka")
assert package.requires is None
assert [(e.group, e.name, e.value) for e in package.entry_points] == [
    ("pytest11", "fakekafka", "fakekafka._plugin")
]
with start("-topic", "orders") as broker:
    broker.topic("orders").produce("order 1")
    broker.topic("orders").wait_records("order 1")
print(package.version)
"""


class User:
    """Has an empty virtual environment, and a PATH with only the given tools."""

    def __init__(self, home: Path, *tools: str, **variables: str) -> None:
        self.home, self.bin = home, home / "venv/bin"
        venv.create(home / "venv", symlinks=True)
        (home / "path").mkdir()
        for tool in tools:
            path = shutil.which(tool)
            assert path, f"{tool} is not installed"
            (home / "path" / tool).symlink_to(path)
        self.env = {**os.environ, "PATH": str(home / "path"), **variables}
        for name in "FAKEKAFKA", "PYTHONPATH":
            self.env.pop(name, None)

    def run(self, *command: str | Path, fails: bool = False) -> str:
        result = subprocess.run(
            command,
            cwd=self.home,
            env=self.env,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            timeout=1800,
            check=False,
        )
        assert (result.returncode != 0) == fails, result.stdout
        return result.stdout

    def install(self, *arguments: str | Path, fails: bool = False) -> str:
        pip = [sys.executable, "-m", "pip", "--python", str(self.bin / "python")]
        return self.run(*pip, "install", "--no-compile", *arguments, fails=fails)

    def install_quickly(self, *arguments: str | Path, fails: bool = False) -> str:
        """Install with this process's build backend, which saves installing one."""
        self.env["PYTHONPATH"] = sysconfig.get_path("purelib")
        output = self.install("--no-build-isolation", *arguments, fails=fails)
        del self.env["PYTHONPATH"]
        return output

    def build(self, tree: Path, *flags: str, fails: bool = False) -> str:
        build = [sys.executable, "-m", "build", "--no-isolation", "--outdir", "out"]
        return self.run(*build, *flags, tree / "clients/python", fails=fails)

    def assert_installed(self, version: str, python_version: str) -> None:
        command = self.bin / "fakekafka"
        assert not command.read_bytes().startswith(b"#!")
        assert_required_versions(command)
        assert self.run(command, "-version").startswith(f"fakekafka {version}, ")
        output = self.run(self.bin / "python", "-B", "-c", PROGRAM)
        assert output.splitlines()[-1] == python_version


def assert_required_versions(command: Path) -> None:
    """Compare the list of modules that Go embeds in a program with go.mod."""
    text = command.read_bytes().decode("latin-1")
    linked = set(re.findall(r"\ndep\t(\S+)\t(\S+)", text))
    required = (CHECKOUT / "go.mod").read_text()
    assert linked
    assert linked <= set(re.findall(r"(\S+) (v\d\S+)", required))


def git(directory: Path, *arguments: str | Path) -> str:
    identity = ["-c", "user.name=test", "-c", "user.email=test@example.com"]
    env = {**os.environ, "GIT_CONFIG_GLOBAL": os.devnull}
    command = ["git", *identity, *map(str, arguments)]
    return subprocess.check_output(command, cwd=directory, env=env, text=True).strip()


def files(tree: Path) -> dict[Path, int]:
    """Return each file's modification time. Python itself caches the build hook."""
    found = (path for path in tree.rglob("*") if path.parent.name != "__pycache__")
    return {path: path.stat().st_mtime_ns for path in found if path.is_file()}


@pytest.fixture(scope="session")
def repository(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Return a repository with the working tree's files, except for test data."""
    copy = tmp_path_factory.mktemp("repository")
    flags = ["-z", "--cached", "--others", "--exclude-standard"]
    skipped = [":!clienttests", ":!*/testdata/*", ":!*_test.go"]
    for name in git(CHECKOUT, "ls-files", *flags, *skipped).split("\0"):
        if (CHECKOUT / name).is_file():
            (copy / name).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(CHECKOUT / name, copy / name)
    git(copy, "init", "--quiet")
    git(copy, "add", ".")
    git(copy, "commit", "--quiet", "--message", "release")
    git(copy, "tag", "v1.2.3-rc.4")
    git(copy, "commit", "--quiet", "--allow-empty", "--message", "after the release")
    return copy


@pytest.fixture
def tree(repository: Path, tmp_path: Path) -> Path:
    """Return a source tree without .git."""
    copy = tmp_path / "source tree"
    shutil.copytree(repository, copy, ignore=shutil.ignore_patterns(".git"))
    return copy


def test_path_ignores_go_settings_and_changes_no_file(
    tree: Path, tmp_path: Path
) -> None:
    (tmp_path / "go.env").write_text("GOFLAGS=-race\nGOARCH=wasm\nGO111MODULE=off\n")
    user = User(
        tmp_path,
        "go",
        GOENV=str(tmp_path / "go.env"),
        GOFLAGS="-mod=vendor",
        GOOS="plan9",
        GOWORK=str(tmp_path / "missing.work"),
        CGO_ENABLED="1",
    )
    before = files(tree)
    user.install(tree / "clients/python")
    assert files(tree) == before
    shutil.rmtree(tree)
    user.assert_installed("0.0.0-dev", "0.0.0.dev0")


def test_git_url_with_a_tag(repository: Path, tmp_path: Path) -> None:
    user = User(tmp_path, "go", "git")
    user.install(f"git+{repository.as_uri()}@v1.2.3-rc.4#subdirectory=clients/python")
    user.assert_installed("1.2.3-rc.4", "1.2.3rc4")


def test_editable_in_a_shallow_clone(repository: Path, tmp_path: Path) -> None:
    git(tmp_path, "clone", "--quiet", "--depth", "1", repository.as_uri(), "clone")
    clone, user = tmp_path / "clone", User(tmp_path, "go", "git")
    user.install_quickly("--editable", clone / "clients/python")
    assert git(clone, "status", "--porcelain") == ""
    commit = git(clone, "rev-parse", "HEAD")[:12]
    user.assert_installed(f"0.0.0-dev.g{commit}", f"0.0.0.dev0+g{commit}")
    (clone / "clients/python/fakekafka/added.py").write_text("print('added')")
    assert user.run(user.bin / "python", "-m", "fakekafka.added") == "added\n"


def test_missing_go_is_explained(repository: Path, tmp_path: Path) -> None:
    output = User(tmp_path).install_quickly(repository / "clients/python", fails=True)
    assert "needs Go 1.27" in output and "go is not on PATH" in output
    assert "https://go.dev/dl/" in output and "Traceback" not in output


def test_old_go_is_explained(tree: Path, tmp_path: Path) -> None:
    (tree / "go.mod").write_text("module github.com/fakekafka/fakekafka\ngo 1.100.0\n")
    user = User(tmp_path, "go", GOTOOLCHAIN="local")
    output = user.build(tree, "--wheel", fails=True)
    assert "needs Go 1.100.0 or later" in output and "PATH has go1." in output
    assert "https://go.dev/dl/" in output and "Traceback" not in output


def test_missing_go_sources_are_explained(repository: Path, tmp_path: Path) -> None:
    shutil.copytree(repository / "clients/python", tmp_path / "copy/clients/python")
    output = User(tmp_path, "go").build(tmp_path / "copy", "--wheel", fails=True)
    assert "needs the whole repository" in output


def test_sdist_is_rejected(repository: Path, tmp_path: Path) -> None:
    output = User(tmp_path, "go").build(repository, fails=True)
    assert "python -m build --wheel" in output
    assert not list(tmp_path.glob("out/*"))


@pytest.mark.parametrize(
    ("target", "version", "name"),
    [
        ("linux_amd64", "1.20.0", "1.20.0-py3-none-manylinux_2_17_x86_64.musllinux_1_1_x86_64"),
        ("linux_arm64", "1.2.3-rc.4", "1.2.3rc4-py3-none-manylinux_2_17_aarch64.musllinux_1_1_aarch64"),
        ("darwin_amd64", "1.2.3-alpha.0", "1.2.3a0-py3-none-macosx_13_0_x86_64"),
        ("darwin_arm64", "1.2.3-beta2", "1.2.3b2-py3-none-macosx_13_0_arm64"),
        ("windows_amd64", "0.0.0-dev.g0123456789ab.dirty", "0.0.0.dev0+g0123456789ab.dirty-py3-none-win_amd64"),
    ],
)  # fmt: skip
def test_release_wheel_has_the_given_binary(
    repository: Path, tmp_path: Path, target: str, version: str, name: str
) -> None:
    (tmp_path / "binary").write_bytes(b"compiled")
    user = User(
        tmp_path,
        FAKEKAFKA_WHEEL_BINARY=str(tmp_path / "binary"),
        FAKEKAFKA_WHEEL_TARGET=target,
        FAKEKAFKA_WHEEL_VERSION=version,
    )
    user.build(repository, "--wheel")
    base = "fakekafka-" + name.partition("-")[0]
    command = "fakekafka.exe" if target == "windows_amd64" else "fakekafka"
    with zipfile.ZipFile(tmp_path / f"out/fakekafka-{name}.whl") as wheel:
        script = wheel.getinfo(f"{base}.data/scripts/{command}")
        assert wheel.read(script) == b"compiled"
        assert script.external_attr >> 16 == 0o100755
        tops = {path.partition("/")[0] for path in wheel.namelist()}
        assert tops == {"fakekafka", f"{base}.data", f"{base}.dist-info"}
        assert "fakekafka/py.typed" in wheel.namelist()
        info = zipfile.Path(wheel, f"{base}.dist-info/")
        assert "Root-Is-Purelib: false" in (info / "WHEEL").read_text()
        metadata = message_from_bytes((info / "METADATA").read_bytes())
        assert metadata["Requires-Python"] == ">=3.14"
        assert metadata.get_all("License-File") == LICENSES
        assert sorted(path.name for path in (info / "licenses").iterdir()) == LICENSES


def test_release_without_apt_skips_only_the_image(
    repository: Path, tmp_path: Path
) -> None:
    releaser = "goreleaser" if shutil.which("goreleaser") else "micromamba"
    user = User(tmp_path, "bash", "dirname", "mktemp", "rm", "go", "git", releaser)
    (tmp_path / "path/python3").symlink_to(Path(sys.executable).resolve())
    build = repository / "tools/dist/build"
    output = user.run(build, "-linux", "-version", "2.0.0-beta.1", "-out", "out")
    assert "skipping the container images" in output
    checksums, wheel, archive = sorted((tmp_path / "out").iterdir())
    assert checksums.name == "SHA256SUMS" and archive.name.endswith(".tar.gz")
    committed = time.gmtime(int(git(repository, "show", "--no-patch", "--format=%ct")))
    with zipfile.ZipFile(wheel) as contents:
        assert {file.date_time[:5] for file in contents.infolist()} == {committed[:5]}
    user.install("--no-index", wheel)
    user.assert_installed("2.0.0-beta.1", "2.0.0b1")
