package diagnose

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

const (
	// A client is stuck after this many errors, over this much time. franz-go recovers within 10 s.
	minEpochErrors, minEpochTime = 5, 15 * time.Second
	// epochRetryLimit exceeds the time between two retries. The client's other partitions may
	// succeed in between.
	epochRetryLimit = 10 * time.Second
)

// clientsOfEarlierCluster finds the clients that keep sending a leader epoch that this cluster has not
// reached. sarama and librdkafka discard metadata with a lower epoch, and report nothing.
func (c Cluster) clientsOfEarlierCluster() (all []Finding) {
	clients := &c.Broker.Journal.Clients
	for key, errors := range clients.Errors(c.Scope) {
		i := slices.IndexFunc(errors, c.isStuckOnEpoch)
		if i < 0 || !clients.IsConnected(key) {
			continue
		}
		e := errors[i]
		all = append(all, Finding{Kind: RejectedRequest, Topic: e.Resource, ClientID: key.Name,
			Message: fmt.Sprintf("client %q cannot read topic %q and keeps getting %s: it has a leader epoch from before the "+
				"cluster was restarted or reset without its data; restart the client", key.Name, e.Resource, e.Code)})
	}
	slices.SortFunc(all, func(a, b Finding) int { return strings.Compare(a.Message, b.Message) })
	return all[:min(len(all), maxFindings)]
}

func (c Cluster) isStuckOnEpoch(e journal.ClientError) bool {
	continues := !e.Passed || c.Broker.Clock.Now().Sub(e.At) < epochRetryLimit
	hasLasted := e.Count >= minEpochErrors && e.At.Sub(e.First) >= minEpochTime
	return e.Code == wire.UnknownLeaderEpoch && e.ByBroker && hasLasted && continues
}
