// Package frameworks has buggy and correct workers for "fakekafka explore" in Spring Kafka, Kafka
// Streams, KafkaJS, FastStream and Quix Streams. Its test needs the build tag "soak". See
// README.md.
package frameworks
