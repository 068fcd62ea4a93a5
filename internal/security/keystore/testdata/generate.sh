#!/usr/bin/env bash
# Generates the stores in this directory with keytool and openssl, as Kafka's documentation does.
# The certificates are valid for 200 years. The keys are for tests only.
set -euo pipefail
cd "$(dirname "$0")"
rm -f ./*.jks ./*.p12 ./*.pem ./*.key
work=$(mktemp -d)
trap 'rm -r "$work"' EXIT
days=73000

authority() {
  openssl req -x509 -newkey rsa:2048 -nodes -days $days -subj "/CN=$1" -keyout "$work/$1.key" -out "$2"
}
sign() {
  openssl x509 -req -CA ca.pem -CAkey "$work/test-ca.key" -set_serial "$1" -days $days \
    -extfile <(echo subjectAltName=DNS:localhost,IP:127.0.0.1)
}
store() { keytool -noprompt -storepass store-secret -keystore "$@"; }

authority test-ca ca.pem
authority other-ca other-ca.pem

# The default type is PKCS #12, whatever the file's name. It has the CA beside the key.
store broker.keystore.jks -genkeypair -alias localhost -keyalg RSA -dname CN=broker -validity $days
store broker.keystore.jks -certreq -alias localhost | sign 1 >broker.pem
store broker.keystore.jks -importcert -alias caroot -file ca.pem
store broker.keystore.jks -importcert -alias another -file other-ca.pem
store broker.keystore.jks -importcert -alias localhost -file broker.pem
store broker.truststore.jks -importcert -alias caroot -file ca.pem

# The JKS format, with a separate password for the key.
keytool -importkeystore -srckeystore broker.keystore.jks -srcstorepass store-secret -srcalias localhost \
  -destkeystore old.keystore.jks -deststoretype JKS -deststorepass store-secret -destkeypass key-secret
store old.keystore.jks -importcert -alias another -file other-ca.pem
store old.truststore.jks -storetype JKS -importcert -alias caroot -file ca.pem
store dsa.keystore.jks -storetype JKS -genkeypair -keyalg DSA -keypass store-secret -dname CN=broker -validity $days

openssl pkcs12 -in broker.keystore.jks -passin pass:store-secret -nocerts -nodes | openssl pkey -out broker.key
openssl pkcs8 -topk8 -in broker.key -passout pass:key-secret -out broker-aes.key
openssl pkcs8 -topk8 -v1 PBE-SHA1-3DES -in broker.key -passout pass:key-secret -out broker-3des.key
openssl pkcs12 -export -inkey broker.key -in broker.pem -certfile ca.pem -passout pass:store-secret -out openssl.p12
openssl pkcs12 -export -legacy -inkey broker.key -in broker.pem -certfile ca.pem -passout pass:store-secret -out legacy.p12

openssl req -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=alice -keyout alice.key | sign 2 >alice.pem
openssl pkcs12 -export -inkey alice.key -in alice.pem -passout pass:store-secret -out alice.p12
