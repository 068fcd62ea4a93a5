"""Runs the code of docs/python.md, as written and with a bug in each test."""

import inspect
import re
from collections.abc import Callable
from pathlib import Path

import fakekafka
import pytest

PAGE = (Path(__file__).parents[3] / "docs/python.md").read_text()

BUGS = {
    '"status": "PAID"}))': '"status": "OPEN"}))',
    'client="shop"': 'client="shpo"',
    'b"order 1").get(': 'b"order 2").get(',
    'produce("order 3")': 'produce("order 4")',
    '{"b": {"orders": [0, 1, 2]}})': '{"a": {"orders": [0, 1, 2]}}, timeout=0)',
}


def test_page(
    pytester: pytest.Pytester, run_pytest: Callable[..., pytest.RunResult]
) -> None:
    *tests, conftest = re.findall(r"```python\n(.*?)```", PAGE, re.DOTALL)
    source = broken = "\n\n".join(tests)
    for right, wrong in BUGS.items():
        assert source.count(right) == 1
        broken = broken.replace(right, wrong)
    assert source.count("\ndef test_") == len(BUGS)
    files = {"test_own": source, "test_broken": broken, "shared/conftest": conftest}
    # The second copy passes only if reset has removed the records of the first.
    pytester.makepyfile(**files, **{f"shared/test_{n}": source for n in "ab"})
    result = run_pytest("-rf")
    result.assert_outcomes(passed=3 * len(BUGS), failed=len(BUGS))
    assert result.stdout.str().count("FAILED test_broken.py") == len(BUGS)


def test_page_names_every_method() -> None:
    for name in fakekafka.__all__:
        for method, _ in inspect.getmembers(
            getattr(fakekafka, name), inspect.isfunction
        ):
            assert method.startswith("_") or f"{method}(" in PAGE, f"{name}.{method}"
