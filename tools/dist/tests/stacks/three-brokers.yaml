x-settings: &settings
  KAFKA_PROCESS_ROLES: broker,controller
  KAFKA_CONTROLLER_QUORUM_VOTERS: 1@kafka-1:9099,2@kafka-2:9099,3@kafka-3:9099
  KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
  KAFKA_DEFAULT_REPLICATION_FACTOR: 3
  KAFKA_LISTENERS: DOCKER://:9092,HOST://:19092,CONTROLLER://:9099
  KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: DOCKER:PLAINTEXT,HOST:PLAINTEXT,CONTROLLER:PLAINTEXT
services:
  kafka-1:
    image: apache/kafka:4.0.0
    ports: ["9092:19092"]
    environment:
      <<: *settings
      KAFKA_NODE_ID: 1
      KAFKA_ADVERTISED_LISTENERS: DOCKER://kafka-1:9092,HOST://localhost:9092
  kafka-2:
    image: apache/kafka:4.0.0
    ports: ["9093:19092"]
    environment:
      <<: *settings
      KAFKA_NODE_ID: 2
      KAFKA_ADVERTISED_LISTENERS: DOCKER://kafka-2:9092,HOST://localhost:9093
  kafka-3:
    image: apache/kafka:4.0.0
    ports: ["9094:19092"]
    environment:
      <<: *settings
      KAFKA_NODE_ID: 3
      KAFKA_ADVERTISED_LISTENERS: DOCKER://kafka-3:9092,HOST://localhost:9094
  app:
    extends: {file: app.yaml, service: app}
    depends_on: [kafka-1, kafka-2, kafka-3]
