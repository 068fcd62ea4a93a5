//go:build long

package clienttests

import (
	"context"
	"strings"
	"sync"
	"testing"
	"time"

	kafkago "github.com/segmentio/kafka-go"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/groups"
)

// Each client runs at its default settings, whose backoffs decide when it finds its coordinator again.
func TestFastForwardKeepsReconnectingClients(t *testing.T) {
	embeddedOnly(t)
	t.Parallel()
	faults := map[string]func(k *fakekafka.Cluster, client string){
		"Stop":            func(k *fakekafka.Cluster, _ string) { k.Broker(2).Stop() },
		"Kill":            func(k *fakekafka.Cluster, _ string) { k.Broker(2).Kill() },
		"Restart":         func(k *fakekafka.Cluster, _ string) { k.Broker(2).Restart() },
		"DropConnections": func(k *fakekafka.Cluster, client string) { k.DropConnections(client) },
		"Resume": func(k *fakekafka.Cluster, client string) {
			k.Group("g").Member(client).Pause()
			time.Sleep(18 * time.Second) // librdkafka gives up a KIP-848 heartbeat, and reconnects
			k.Group("g").Member(client).Resume()
		},
	}
	var runs sync.WaitGroup // they spend their time waiting, so -parallel must not limit them
	defer runs.Wait()
	others := []reportKind{{name: "sarama range", start: saramaWorker}, {name: "kafka-go Reader", start: idleKafkaGoReader}}
	for _, kind := range append(reportKinds(), others...) {
		for name, fault := range faults {
			if name == "Resume" && !strings.HasSuffix(kind.name, "KIP-848") {
				continue // some classic clients lose their membership in such a pause, also on Kafka
			}
			runs.Go(func() {
				t.Run(kind.name+"/"+name, func(t *testing.T) {
					k := fakekafka.Start(t, fakekafka.Brokers(3), fakekafka.Topic("orders", 1, fakekafka.Replicas(3)), fakekafka.MaxFetchWait(0))
					g := k.Group("g")
					g.MoveCoordinator(2)               // kafka-go knows only its bootstrap broker, which must keep running
					k.Topic("orders").MoveLeader(0, 2) // otherwise franz-go has no reason to refresh its metadata
					runWorker(t, k, kind.start)
					ctx, cancel := context.WithTimeout(t.Context(), limit) // all clients start at once
					defer cancel()
					require.NoError(t, g.Fetching(ctx))
					require.Len(t, g.State().Members, 1)

					fault(k, g.State().Members[0].ClientID)
					k.FastForward(time.Minute)
					for _, e := range g.History() {
						assert.NotEqual(t, groups.EventExpired, e.Kind)
					}
				})
			})
		}
	}
}

func idleKafkaGoReader(addr, group, topic string) (*worker, error) {
	w := newWorker()
	w.close = kafkago.NewReader(kafkago.ReaderConfig{Brokers: []string{addr}, GroupID: group, Topic: topic}).Close
	return w, nil
}
