"""Records that a topic has, and descriptions of those that a test expects."""

import json
from base64 import b64decode
from dataclasses import KW_ONLY, dataclass, field
from types import EllipsisType
from typing import Any

from fakekafka import _values
from fakekafka._values import Data, Headers

__tracebackhide__ = True


@dataclass(frozen=True)
class Record:
    """A record of a topic."""

    key: bytes | None
    value: bytes | None
    headers: list[tuple[str, bytes | None]]
    partition: int
    offset: int
    timestamp: int
    """Unix milliseconds."""
    _source: dict[str, Any] = field(default_factory=dict, repr=False, compare=False)

    def json(self) -> Any:
        """Return the value parsed as JSON, or as the schema registry decodes it."""
        if "value_decoded" in self._source:
            return self._source["value_decoded"]
        if "value_decode_error" in self._source:
            raise ValueError(self._source["value_decode_error"])
        if self.value is None:
            raise ValueError("the record is a tombstone")
        return json.loads(self.value)


@dataclass(frozen=True)
class Match:
    """An expected record. Only the given fields are compared."""

    value: Data | None | EllipsisType = ...
    """Bytes or a string to compare exactly, None for a tombstone, or a JSON value."""
    _: KW_ONLY
    subset: Data | EllipsisType = ...
    """A JSON value in place of value. The record's objects may have more fields."""
    key: Data | None | EllipsisType = ...
    """Bytes or a string to compare exactly, None for a null key, or a JSON value."""
    headers: Headers | None = None
    """Headers that the record has, among any others."""
    partition: int | None = None


def parse_record(source: dict[str, Any]) -> Record:
    return Record(
        key=_bytes(source, "key"),
        value=_bytes(source, "value"),
        headers=[(h["key"], _bytes(h, "value")) for h in source["headers"]],
        partition=source["partition"],
        offset=source["offset"],
        timestamp=source["timestamp"],
        _source=source,
    )


def _bytes(source: dict[str, Any], name: str) -> bytes | None:
    if name + "_base64" in source:
        return b64decode(source[name + "_base64"])
    text: str | None = source[name]
    return None if text is None else text.encode()


def _is_exact(data: object) -> bool:
    return data is None or isinstance(data, (str, *_values.BINARY))


def matcher(expected: Match | Data | None) -> dict[str, object]:
    """Return the HTTP API's form of an expected record. The broker compares it."""
    match = expected if isinstance(expected, Match) else Match(expected)
    result: dict[str, object] = {}
    if _is_exact(match.value):
        result |= _values.field("value", match.value)
    elif match.value is not ...:
        result["json"] = match.value
    if match.subset is not ...:
        result["json_subset"] = match.subset
    if _is_exact(match.key):
        result |= _values.field("key", match.key)
    elif match.key is not ...:
        result["key_json"] = match.key
    if match.headers:
        result["has_headers"] = headers = _values.headers(match.headers)
        if any(header.get("value", "") is None for header in headers):
            raise ValueError("Match cannot compare a null header; use Record.headers")
    if match.partition is not None:
        result["partition"] = match.partition
    return result
