//go:build long && cgo

package clienttests

import (
	"context"
	"testing"

	"github.com/confluentinc/confluent-kafka-go/v2/kafka"
	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
)

func startTunedLibrdkafka(t *testing.T, k *fakekafka.Cluster, s tuning) {
	settings := kafka.ConfigMap{
		"log_level": 0, "auto.commit.interval.ms": 200, "auto.offset.reset": "latest", "session.timeout.ms": int(s.session.Milliseconds()),
	}
	if s.follows {
		settings["auto.offset.reset"], settings["topic.metadata.refresh.interval.ms"] = "earliest", int(shortRefresh.Milliseconds())
	}
	w, err := rdWorker(settings)(k.Bootstrap(), "billing", "orders")
	require.NoError(t, err)
	closeAtEnd(t, w)
}

func TestAdviceOnSecurityWithLibrdkafka(t *testing.T) {
	t.Parallel()
	checkSecurityRemedies(t, sendWithLibrdkafka)
}

func TestAdviceOnVersionsWithLibrdkafka(t *testing.T) {
	t.Parallel()
	for _, release := range []string{"3.9", "4.3"} {
		checkRemedy(t, release, "librdkafka: api.version.request=true", func(t *testing.T, _ *fakekafka.Cluster, l login, follows bool) {
			config := kafka.ConfigMap{"bootstrap.servers": l.addr, "log_level": 0, "broker.version.fallback": "0.9.0", "api.version.request": follows}
			sendInBackground(t, func(ctx context.Context) error { return produceWithLibrdkafka(ctx, config) })
		}, fakekafka.Version(release))
	}
}
