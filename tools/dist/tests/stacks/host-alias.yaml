services:
  kafka:
    image: apache/kafka:4.0.0
    ports: ["19092:9092"]
    environment:
      KAFKA_NODE_ID: 1
      KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 1
      KAFKA_LISTENERS: PLAINTEXT://:9092
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://host.docker.internal:19092
  app:
    extends: {file: app.yaml, service: app}
    depends_on: [kafka]
