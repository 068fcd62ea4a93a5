// Package connect tests Apache Kafka's distributed Connect against the fakekafka command. The test
// needs Java and Maven, and runs only with the build tag soak.
package connect
