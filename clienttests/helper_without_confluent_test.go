//go:build !long || !cgo

package clienttests

import (
	"testing"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// This file replaces those that use confluent-kafka-go, which is slow to compile and link.

func TestConfluent(t *testing.T) {
	t.Skip("the tests of confluent-kafka-go need -tags long, and cgo with a C compiler")
}

func librdkafkaMatrixClients() []matrixClient       { return nil }
func librdkafkaScriptClients() []matrixClient       { return nil }
func librdkafkaSlowCallbackClients() []matrixClient { return nil }
func librdkafkaScenarios() []scenario               { return nil }
func librdkafkaStoryClients() []storyClient         { return nil }
func confluentWorkers() []workerKind                { return nil }
func confluentReportKinds() []reportKind            { return nil }
func confluentLifeKinds() []lifeKind                { return nil }
func librdkafkaKilledKinds(string) []workerKind     { return nil }

func startTunedLibrdkafka(t *testing.T, _ *fakekafka.Cluster, _ tuning) { TestConfluent(t) }
