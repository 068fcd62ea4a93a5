"""A client of the broker's HTTP API."""

import json
from http.client import HTTPConnection
from typing import Any
from urllib.parse import quote, urlencode, urlsplit

from fakekafka import _loop
from fakekafka._effects import Effects
from fakekafka._values import Seconds, to_json, wait_limit

__tracebackhide__ = True

# Longer than the API's longest wait, which is 10 minutes.
_TIMEOUT_SECONDS = 660

FAST_FORWARD = "clock/fast-forward"

_ERRORS: dict[int, type[Exception]] = {
    400: ValueError,
    404: LookupError,
    409: AssertionError,
    410: AssertionError,
    413: ValueError,
}


class API:
    """Sends requests, and remembers what the end of a test must undo."""

    def __init__(self, url: str, token: str) -> None:
        self._url, self._token = url, token
        self.effects = Effects()

    def call(
        self, method: str, path: str, body: object = None, /, **query: object
    ) -> Any:
        """Send a request. Only a failed condition raises AssertionError.

        A body of bytes is JSON already.
        """
        if given := {name: v for name, v in query.items() if v is not None}:
            path += "?" + urlencode(given)
        data = body if isinstance(body, bytes | None) else to_json(body).encode()
        status, result = self.send(method, path, data)
        if status >= 300:
            raise _ERRORS.get(status, RuntimeError)(error_text(result))
        return result

    def wait(self, path: str, timeout: Seconds | None, /, **query: object) -> Any:
        return self.call("GET", path, timeout=wait_limit(timeout), **query)

    def send(self, method: str, path: str, body: bytes | None) -> tuple[int, Any]:
        """Return the status, and the response's JSON or text."""
        if not self._url:
            raise RuntimeError("the broker's HTTP API is off")
        # Quote only what a URL cannot contain, so that queries and escapes stay intact.
        path = quote(path.lstrip("/"), safe="%/?&=+:,;@")
        headers = {"Content-Type": "application/json"}
        if self._token:
            headers["Authorization"] = f"Bearer {self._token}"
        # Unlike urllib, http.client ignores the proxy settings of the environment.
        host = urlsplit(self._url).netloc
        connection = HTTPConnection(host, timeout=_TIMEOUT_SECONDS)
        try:
            connection.connect()
            _loop.close_on_cancel(connection.sock, matches="/wait/matches" in path)
            connection.request(method, "/api/v1/" + path, body, headers)
            response = connection.getresponse()
            text = response.read().decode()
        finally:
            connection.close()
        is_json = response.headers.get_content_type() == "application/json"
        result = json.loads(text) if is_json and text else text or None
        if method != "GET" and response.status < 300:
            self.effects.remember(method, path, body, result)
        if response.status == 409 and _waits(path) and (advice := _loop.advice()):
            result = f"{advice}\n{error_text(result)}"
        return response.status, result


def _waits(path: str) -> bool:
    return "/wait/" in "/" + path or path == FAST_FORWARD


def error_text(result: Any) -> str:
    return str(result["error"] if isinstance(result, dict) else result)
