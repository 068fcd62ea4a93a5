"""Enables the fixtures pytester and image, and detailed assertions in the helpers."""

import pytest

pytest_plugins = ["pytester", "engine"]
pytest.register_assert_rewrite("artifacts")
