"""Settings that connect a Kafka client to the broker and shorten its timers.

Batching, acks, commit mode, offset reset, isolation, assignor and retries stay the
client's own.
"""

import ssl
from collections.abc import Mapping
from pathlib import Path
from typing import Any

# A ShareConsumer rejects a heartbeat interval, and each of these settings too.
_NOT_FOR_SHARE_CONSUMERS = (
    "auto.offset.reset",
    "enable.auto.commit",
    "enable.partition.eof",
    "group.instance.id",
    "group.protocol",
    "isolation.level",
    "partition.assignment.strategy",
    "session.timeout.ms",
)


def librdkafka(
    bootstrap: str, tls_dir: Path | None, client_id: str, own: Mapping[str, Any]
) -> dict[str, Any]:
    config: dict[str, Any] = {"security.protocol": _protocol(tls_dir, own)}
    # librdkafka logs a warning for each consumer's property that a producer has.
    if "group.id" in own:
        config |= {"auto.commit.interval.ms": 100, "fetch.wait.max.ms": 5}
        is_plain_consumer = any(name in own for name in _NOT_FOR_SHARE_CONSUMERS)
        # Under KIP-848 the client rejects a heartbeat interval too.
        if is_plain_consumer and str(own.get("group.protocol")).lower() != "consumer":
            config["heartbeat.interval.ms"] = 100
    config |= own
    if tls_dir:
        config |= _tls_settings(tls_dir, own)
    config.pop("metadata.broker.list", None)  # an alias of bootstrap.servers
    return config | {"bootstrap.servers": bootstrap, "client.id": client_id}


def _tls_settings(tls_dir: Path, own: Mapping[str, Any]) -> dict[str, str]:
    """Return the files that own does not mention."""
    ca, cert, key = (
        (f"ssl.{part}.location", f"ssl.{part}.pem")
        for part in ("ca", "certificate", "key")
    )
    store = "ssl.keystore.location"
    # A certificate and a key are only valid together.
    is_anonymous = any(_cleared(own, *n) for n in (cert, key, (*cert, *key, store)))
    files = {ca: "ca.pem"}
    if not is_anonymous and not own.get(store):
        files |= {cert: "client.pem", key: "client-key.pem"}
    return {
        location: str(tls_dir / file)
        for (location, pem), file in files.items()
        if location not in own and pem not in own
    }


def keywords(
    bootstrap: str, tls_dir: Path | None, client_id: str, own: Mapping[str, Any]
) -> dict[str, Any]:
    """Return arguments that kafka-python and aiokafka both accept."""
    config: dict[str, Any] = {"security_protocol": _protocol(tls_dir, own)}
    # Producers reject these arguments. The fetch wait is longer than librdkafka's,
    # because these clients share the test's interpreter.
    if "group_id" in own:
        config |= {
            "heartbeat_interval_ms": 50,
            "auto_commit_interval_ms": 100,
            "fetch_max_wait_ms": 50,
        }
    config |= own
    if tls_dir and own.get("ssl_context") is None:
        config |= _tls_keywords(tls_dir, own)
    return config | {"bootstrap_servers": bootstrap, "client_id": client_id}


def _tls_keywords(tls_dir: Path, own: Mapping[str, Any]) -> dict[str, Any]:
    ca, cert, key = (str(tls_dir / f"{n}.pem") for n in ("ca", "client", "client-key"))
    if not any(name.startswith("ssl_") and name != "ssl_context" for name in own):
        context = ssl.create_default_context(cafile=ca)
        context.load_cert_chain(cert, key)
        return {"ssl_context": context}
    # Only kafka-python has other arguments for TLS, and a context would disable them.
    files = {"ssl_cafile": ca}
    # The caller's ssl_certfile may have the key too.
    if "ssl_certfile" not in own and not _cleared(own, "ssl_keyfile"):
        files |= {"ssl_certfile": cert, "ssl_keyfile": key}
    return {name: path for name, path in files.items() if name not in own}


def _cleared(own: Mapping[str, Any], *names: str) -> bool:
    """Report whether own has any of these settings, but only as None or empty."""
    return any(name in own for name in names) and not _any_set(own, *names)


def _any_set(own: Mapping[str, Any], *names: str) -> bool:
    return any(own.get(name) for name in names)


def _protocol(tls_dir: Path | None, own: Mapping[str, Any]) -> str:
    # Kerberos settings have defaults, which an application may repeat.
    names = [name for name in own if name.startswith("sasl") and "kerberos" not in name]
    return ("SASL_" if _any_set(own, *names) else "") + (
        "SSL" if tls_dir else "PLAINTEXT"
    )
