// Package frameworks has buggy and correct workers for "fakekafka explore" in Spring Kafka, Kafka
// Streams, KafkaJS, FastStream and Quix Streams. It also tests the rebalances of Watermill and
// Spring Kafka instances. Its tests need the build tag "soak". See README.md.
package frameworks
