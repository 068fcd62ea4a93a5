// Package protocol describes Kafka's requests and responses without any broker state: the
// resources that a request names, the errors of each API, and where a response carries them.
package protocol
