networks:
  default:
    ipam: {config: [{subnet: 172.29.213.0/24}]}
services:
  kafka:
    image: apache/kafka:4.0.0
    ports: ["9092:9092"]
    networks:
      default: {ipv4_address: 172.29.213.10}
    environment:
      KAFKA_NODE_ID: 1
      KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 1
      KAFKA_LISTENERS: PLAINTEXT://:9092
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://172.29.213.10:9092
  app:
    extends: {file: app.yaml, service: app}
    extra_hosts: ["bus:host-gateway"]
    environment:
      BROKERS: 172.29.213.10:9092
