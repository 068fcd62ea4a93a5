// Command sidebyside sends the same random requests to a live Apache Kafka and to fakekafka, and
// compares the responses. It starts fakekafka itself, with Kafka's timings.
//
//	clienttests/conformance/apache-kafka/start.sh DIR 29092 group.consumer.assignment.interval.ms=0 &
//	go run ./clienttests/conformance/sidebyside -kafka 127.0.0.1:29092 [-areas classic,log] [-n 20] [-for 60s] [-seed 1] [-v]
//
// # Sequences and areas
//
// A sequence is about thirty requests on the same few groups, transactions, topics or fetch sessions,
// in random order and with random versions. Most are plausible, because they use the states, epochs
// and IDs of earlier responses. Some then get random values in a field or two (randomize.go and
// fill.go), and some frames are corrupted (mutate.go). sanitize.go removes what is unsafe to send.
//
// An area (area_*.go) defines one kind of sequence. Two areas depend on further configs of Kafka:
//
//   - In the area "life", members' sessions expire only with group.min.session.timeout.ms=100.
//   - In the area "expiry", transactions time out. It is skipped unless Kafka has
//     transaction.abort.timed.out.transaction.cleanup.interval.ms=300.
//
// A seed determines a sequence. The same seed gives the same requests, except for a number in every
// name, and for the IDs of topics, members, producers and sessions. Each broker chooses those IDs,
// and its requests carry its own (state.go).
//
// # Comparison
//
// Responses are compared field by field, after a consistent renaming of the IDs (tree.go and
// names.go). known.go lists what differs by chance, because of the clock, or by design.
//
// A difference counts if eight more runs of its sequence end with it, or 48 if it may depend on the
// order of member IDs. Any other is only mentioned, as "once only". The command shortens the sequence
// for as long as the difference remains (shrink.go). It then prints the seed, the decoded requests,
// the last request in hex, both responses and the first field that differs (report.go). To repeat a
// sequence:
//
//	go run ./clienttests/conformance/sidebyside -kafka 127.0.0.1:29092 -areas classic -seed 17 -n 1 -v
//
// The group areas report about one difference in 3,000 requests as "once only". Each broker chooses
// random member IDs, and their order decides which member becomes the next leader, which partitions
// each member gets, and which member's error an upgrade reports. Any other such difference needs an
// explanation: the report has the requests of its run.
package main
