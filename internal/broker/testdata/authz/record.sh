#!/usr/bin/env bash
# Records the .txt files in this directory from Apache Kafka with the standard authorizer.
#
#   record.sh [PORT]    uses three loopback ports from PORT (default 19092); needs Java and Maven
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
port=${1:-19092}
sasl=127.0.0.1:$((port + 2))
clients=PLAINTEXT://127.0.0.1:$port,SASL_PLAINTEXT://$sasl
data=$(mktemp -d)
bash ../../clienttests/conformance/apache-kafka/start.sh "$data/kafka" "$port" \
  "listeners=$clients,CONTROLLER://127.0.0.1:$((port + 1))" "advertised.listeners=$clients" \
  listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT \
  sasl.enabled.mechanisms=PLAIN \
  'listener.name.sasl_plaintext.plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required user_admin="secret" user_alice="secret";' \
  authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer \
  'super.users=User:ANONYMOUS;User:admin' delegation.token.secret.key=test > "$data/out" &
kafka=$!
trap 'kill "$kafka" || true; wait; rm -rf "$data"' EXIT
until grep -qs ^ready "$data/out"; do kill -0 "$kafka"; sleep 0.2; done
go test . -count=1 -run MatchApacheKafka -record "$sasl"
