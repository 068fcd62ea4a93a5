#!/usr/bin/env bash
# Records a test's transcript from a fresh Apache Kafka, on the ports PORT to PORT+3.
#
#   [KAFKA_VERSION=3.9.1] testdata/record.sh PORT TEST
set -euo pipefail
port=${1:?usage: record.sh PORT TEST} test=${2:?usage: record.sh PORT TEST}
cd "$(dirname "$0")/.."
work=$(mktemp -d)
go test -c -o "$work/test" .
client=127.0.0.1:$((port + 2)) strict=127.0.0.1:$((port + 3))
listeners=PLAINTEXT://127.0.0.1:$port,CLIENT://$client,STRICT://$strict
mapfile -t settings < testdata/server.properties
../conformance/apache-kafka/start.sh "$work/kafka" "$port" "${settings[@]}" \
  "listeners=$listeners,CONTROLLER://127.0.0.1:$((port + 1))" "advertised.listeners=$listeners" \
  listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,CLIENT:SASL_PLAINTEXT,STRICT:SASL_PLAINTEXT \
  > "$work/out" &
kafka=$!
trap 'kill $kafka; wait $kafka || true; rm -rf "$work"' EXIT
until grep -q ready "$work/out"; do
  kill -0 $kafka
  sleep 1
done
sleep 5 # the other listeners open later
"$work/test" -test.v -test.timeout 5m -test.run "$test" -record "$client,$strict"
