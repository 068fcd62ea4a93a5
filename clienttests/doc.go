// Package clienttests runs real, unmodified Kafka clients against the broker: franz-go, sarama,
// kafka-go, confluent-kafka-go (librdkafka), the Java client, Kafka Streams, kafka-python and KafkaJS.
//
// The prefix of a file names its subject:
//
//	client     each client's round trips, transactions and admin calls
//	group      membership, callbacks and evictions
//	lockstep   Group.Lockstep
//	shortcuts  the same results with and without the broker's shortcuts
//	bubble     synctest bubbles
//	time       FastForward
//	session    fetch sessions
//	records    record batches
//	process    supervised processes
//	security   TLS, SASL and ACLs
//	advice     the remedies in messages that name a client's setting
//	helper     code that these tests share
//
// The tests of Java, Python and Node clients skip unless FAKEKAFKA_ALL_CLIENTS is set. Those of
// librdkafka need cgo and the build tag "long".
//
// With FAKEKAFKA_BOOTSTRAP=host:port, the tests that need no control over the broker run against
// that address. This checks the tests themselves on Apache Kafka. They reject a topic that already
// exists there, and delete only what they have created.
//
// CONTRIBUTING.md lists the folders below this one. DIFFERENCES.md lists the intended differences
// from Apache Kafka.
package clienttests
