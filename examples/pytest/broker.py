"""A small client of fakekafka's HTTP API, using only the standard library."""

import json
from dataclasses import dataclass
from http.client import HTTPConnection
from typing import Any
from urllib.parse import urlsplit


@dataclass
class Broker:
    """A running fakekafka."""

    bootstrap: str
    url: str

    def get(self, path: str) -> Any:
        """Read a resource, or wait for a condition."""
        return self._request("GET", path, None)

    def post(self, path: str, **body: object) -> Any:
        """Change the cluster."""
        return self._request("POST", path, json.dumps(body))

    def _request(self, method: str, path: str, body: str | None) -> Any:
        connection = HTTPConnection(urlsplit(self.url).netloc)
        try:
            headers = {"Content-Type": "application/json"}
            connection.request(method, f"/api/v1/{path}", body, headers)
            response = connection.getresponse()
            result = json.loads(response.read() or "null")
        finally:
            connection.close()
        if response.status >= 400:
            # The error of a wait includes the group's timeline.
            raise AssertionError(f"{method} {path}: {result['error']}")
        return result
