services:
  kafka:
    image: apache/kafka:4.0.0
    ports: ["9092:9092"]
    volumes: ["./server.pfx:/etc/kafka/secrets/server.pfx"]
    environment:
      KAFKA_NODE_ID: 1
      KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 1
      KAFKA_LISTENERS: HOST://:9092,DOCKER://:9093
      KAFKA_ADVERTISED_LISTENERS: HOST://localhost:9092,DOCKER://kafka:9093
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: HOST:PLAINTEXT,DOCKER:SASL_SSL
      KAFKA_SASL_ENABLED_MECHANISMS: SCRAM-SHA-512
      KAFKA_SSL_KEYSTORE_LOCATION: /etc/kafka/secrets/server.pfx
      KAFKA_SSL_KEYSTORE_PASSWORD: secret
  users:
    image: apache/kafka:4.0.0
    network_mode: service:kafka
    command: >-
      /opt/kafka/bin/kafka-configs.sh --bootstrap-server localhost:9092 --alter
      --entity-type users --entity-name app --add-config SCRAM-SHA-512=[password=example]
  app:
    extends: {file: app.yaml, service: app}
    volumes: ["./ca.pem:/ca.pem"]
    depends_on:
      users: {condition: service_completed_successfully}
