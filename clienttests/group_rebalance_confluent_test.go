//go:build long && cgo

package clienttests

import "github.com/confluentinc/confluent-kafka-go/v2/kafka"

// confluentWorkers returns the librdkafka workers.
func confluentWorkers() []workerKind {
	return []workerKind{
		{"librdkafka range", rdWorker(kafka.ConfigMap{"partition.assignment.strategy": "range"})},
		{"librdkafka cooperative-sticky", rdWorker(kafka.ConfigMap{"partition.assignment.strategy": "cooperative-sticky"})},
	}
}
