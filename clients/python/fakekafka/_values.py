"""Converts Python values to the forms that the HTTP API takes."""

import json
from base64 import b64encode
from collections.abc import Mapping, Sequence
from datetime import timedelta
from typing import Any
from urllib.parse import quote

__tracebackhide__ = True  # pytest then shows the caller's line

type Seconds = float | timedelta
type Data = bytes | bytearray | str | float | Mapping[str, Any] | Sequence[Any]
type Headers = Mapping[str, Data | None] | Sequence[tuple[str, Data | None]]

BINARY = (bytes, bytearray, memoryview)


def duration(value: Seconds) -> str:
    if isinstance(value, timedelta):
        value = value.total_seconds()
    if not isinstance(value, (int, float)):
        raise TypeError(f"a duration is seconds or a timedelta, not {value!r}")
    return f"{value:.9f}".rstrip("0").rstrip(".") + "s"


def wait_limit(timeout: Seconds | None) -> str | None:
    """Return a wait's parameter timeout. Without one, the broker chooses the limit."""
    return None if timeout is None else duration(timeout)


def segment(name: str) -> str:
    """Return a name as one segment of a path."""
    if not name:
        raise ValueError("the name is empty")
    return quote(name, safe="").replace(".", "%2E")


def to_json(value: object) -> str:
    return json.dumps(value, ensure_ascii=False, allow_nan=False, separators=(",", ":"))


def text(value: object) -> str:
    """Return a string unchanged, and any other value as JSON."""
    return value if isinstance(value, str) else to_json(value)


def field(name: str, value: object) -> dict[str, object]:
    """Return the field for a key or a value. Bytes have a field of their own."""
    if isinstance(value, BINARY):
        return {name + "_base64": b64encode(value).decode()}
    return {name: value}


def text_field(name: str, value: object) -> dict[str, object]:
    """Return the field for a key or a value where the API takes no other JSON."""
    exact = value is None or isinstance(value, BINARY)
    return field(name, value if exact else text(value))


def headers(given: Headers) -> list[dict[str, object]]:
    pairs = given.items() if isinstance(given, Mapping) else given
    return [{"key": key, **text_field("value", value)} for key, value in pairs]


def post_body(body: dict[str, Any]) -> dict[str, Any]:
    """Convert the bytes and numbers in a body that the API accepts only as strings."""
    body = dict(body)
    if isinstance(body.get("records"), (list, tuple)):
        body["records"] = [_record(record) for record in body["records"]]
    if isinstance(body.get("configs"), Mapping):
        body["configs"] = {k: text(v) for k, v in body["configs"].items()}
    for name in ("duration", "delay"):
        if isinstance(body.get(name), (int, float, timedelta)):
            body[name] = duration(body[name])
    return body


def _record(record: object) -> object:
    if not isinstance(record, Mapping):
        return record  # the API rejects it
    result: dict[str, object] = {}
    for name, value in record.items():
        if name in ("key", "value"):
            result |= field(name, value)
        elif name in ("headers", "has_headers") and isinstance(value, Mapping):
            result[name] = headers(value)
        elif name in ("headers", "has_headers") and isinstance(value, (list, tuple)):
            result[name] = [
                headers([h])[0] if isinstance(h, tuple) else _record(h) for h in value
            ]
        else:
            result[name] = value
    return result
