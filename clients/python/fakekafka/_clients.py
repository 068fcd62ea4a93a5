"""Settings that connect a Kafka client to the broker and shorten its timers.

Acks, commit mode, offset reset, isolation, assignor and retries stay the client's own.
"""

import ssl
from collections.abc import Mapping
from pathlib import Path
from typing import Any


def librdkafka(
    bootstrap: str, tls_dir: Path | None, client_id: str, own: Mapping[str, Any]
) -> dict[str, Any]:
    config: dict[str, Any] = {"security.protocol": _protocol(tls_dir, own)}
    if tls_dir and not any(name.startswith("ssl.ca.") for name in own):
        config["ssl.ca.location"] = str(tls_dir / "ca.pem")
    if tls_dir and not any(name.startswith("ssl.key") for name in own):
        config["ssl.certificate.location"] = str(tls_dir / "client.pem")
        config["ssl.key.location"] = str(tls_dir / "client-key.pem")
    # librdkafka logs a warning for each property of the other kind of client.
    if "group.id" in own:
        config |= {"auto.commit.interval.ms": 10, "fetch.wait.max.ms": 5}
        # Under KIP-848 the client rejects a heartbeat interval.
        if str(own.get("group.protocol")).lower() != "consumer":
            config["heartbeat.interval.ms"] = 10
    elif "queue.buffering.max.ms" not in own:  # an alias of linger.ms
        config["linger.ms"] = 0
    config |= own
    config.pop("metadata.broker.list", None)  # an alias of bootstrap.servers
    return config | {"bootstrap.servers": bootstrap, "client.id": client_id}


def keywords(
    bootstrap: str, tls_dir: Path | None, client_id: str, own: Mapping[str, Any]
) -> dict[str, Any]:
    """Return arguments that kafka-python and aiokafka both accept."""
    config: dict[str, Any] = {"security_protocol": _protocol(tls_dir, own)}
    if tls_dir and not any(name.startswith("ssl_") for name in own):
        context = ssl.create_default_context(cafile=tls_dir / "ca.pem")
        context.load_cert_chain(tls_dir / "client.pem", tls_dir / "client-key.pem")
        config["ssl_context"] = context
    # Producers reject these arguments, and do not linger by default. The timers are
    # longer than librdkafka's, because these clients share the test's interpreter.
    if "group_id" in own:
        for timer in ("heartbeat_interval", "auto_commit_interval", "fetch_max_wait"):
            config[timer + "_ms"] = 50
    config |= own
    return config | {"bootstrap_servers": bootstrap, "client_id": client_id}


def _protocol(tls_dir: Path | None, own: Mapping[str, Any]) -> str:
    sasl = any(name.startswith("sasl") and value for name, value in own.items())
    return ("SASL_" if sasl else "") + ("SSL" if tls_dir else "PLAINTEXT")
