"""Compares the modules in each artifact's programs with go.mod and the notices."""

import re
import sys
from importlib import metadata
from pathlib import Path

import artifacts

NOTICES = "THIRD_PARTY_LICENSES.txt"
DIST = Path(__file__).parent.parent  # tools/dist/check copies the module files here


def check_modules(program: Path, module_file: str, notices: str) -> None:
    # Go embeds these lines. Our own module has no checksum, so it does not match.
    text = program.read_bytes().decode("latin-1")
    linked = set(re.findall(r"\ndep\t(\S+)\t(\S+)\th1:", text))
    required = set(re.findall(r"(\S+) (v\d\S+)", (DIST / module_file).read_text()))
    licensed = set(re.findall(r"={80}\n(\S+)@([^/]+)/", notices))
    assert linked
    assert linked <= required
    assert linked <= licensed  # the notices also cover the other systems
    assert licensed <= required


def test_archive(tmp_path: Path) -> None:
    artifacts.output("tar", "-xzf", artifacts.ARCHIVE, "-C", tmp_path)
    check_modules(tmp_path / "fakekafka", "go.mod", (tmp_path / NOTICES).read_text())


def test_wheel() -> None:
    notices = metadata.distribution("fakekafka").read_text(f"licenses/{NOTICES}")
    assert notices
    check_modules(Path(sys.executable).with_name("fakekafka"), "go.mod", notices)


def test_image(tmp_path: Path) -> None:
    artifacts.unpack_image(tmp_path)
    docs = tmp_path / "usr/share/doc/fakekafka"
    command = tmp_path / "usr/bin/fakekafka"
    check_modules(command, "go.mod", (docs / NOTICES).read_text())
    toolbox = tmp_path / "usr/libexec/fakekafka-toolbox"
    check_modules(toolbox, "toolbox.mod", (docs / f"TOOLBOX_{NOTICES}").read_text())
