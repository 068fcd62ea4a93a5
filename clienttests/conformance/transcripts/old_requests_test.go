//go:build long

package main

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// The scenarios hold Kafka 3.9's responses to the request versions that Kafka 4.0 removed.
func TestOldRequestVersions(t *testing.T) {
	scenarios, err := loadScenarios("../old-requests", "../old-requests")
	require.NoError(t, err)
	today := time.Now()
	for _, sc := range scenarios {
		t.Run(sc.id, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				time.Sleep(time.Until(today)) // the scenarios' fixed timestamps must be in the past
				options := []fakekafka.Option{fakekafka.InMemoryNetwork(), fakekafka.KafkaTimings(), fakekafka.Version("3.9")}
				_, config := sc.cluster(false)
				for name, value := range config {
					options = append(options, fakekafka.Config(name, value))
				}
				k := fakekafka.Start(t, options...)
				r := &runner{sc: sc, bootstrap: k.Bootstrap(), dialContext: k.DialContext, runID: fixedRunID}
				require.NoError(t, r.replay(nil))
			})
		})
	}
}
