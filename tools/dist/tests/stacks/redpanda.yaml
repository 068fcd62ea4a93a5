services:
  redpanda:
    image: redpandadata/redpanda:v24.2.1
    ports: ["19092:19092"]
    command: >-
      redpanda start --mode dev-container
      --kafka-addr docker://0.0.0.0:9092,host://0.0.0.0:19092
      --advertise-kafka-addr docker://redpanda:9092,host://localhost:19092
  topics:
    image: redpandadata/redpanda:v24.2.1
    command: topic create orders -p 3 --brokers redpanda:9092
  app:
    extends: {file: app.yaml, service: app}
    depends_on:
      topics: {condition: service_completed_successfully}
