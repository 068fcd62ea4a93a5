//go:build long || e2e

package cli

import (
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
)

// Kafka 3.6 rejects the record in each of these clusters.
func TestDifferenceContainersCapTheMinISR(t *testing.T) {
	t.Parallel()
	file := writeFile(t, "compose.yaml", `services: {k: {image: "confluentinc/confluent-local:7.6.0", ports: ["9092:9092"]}}`)
	for name, c := range map[string]struct {
		flags   []string
		want    error
		warning string
	}{
		"flag":             {[]string{"-kafka-version", "3.6"}, kerr.NotEnoughReplicas, "so it rejects"},
		"environment":      {[]string{"-kafka-version", "3.6", "-env"}, nil, "fakekafka accepts"},
		"Compose":          {[]string{"-compose", file}, nil, "fakekafka accepts"},
		"Compose and flag": {[]string{"-compose", file, "-kafka-version", "3.5"}, nil, "fakekafka accepts"},
	} {
		t.Run(name, func(t *testing.T) {
			p := start(t, append(c.flags, "-topic", "orders:1:1:min.insync.replicas=2")...)
			client := p.client(kgo.DisableIdempotentWrite(), kgo.RecordRetries(0))
			require.ErrorIs(t, produce(t, client, "orders", "a"), c.want)
			p.await(c.warning)
		})
	}
}
