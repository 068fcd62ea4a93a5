package diagnose

import (
	"fmt"
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/kafka/clientprofile"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

const (
	// minSlowWrites is the number of Produce requests that must show a batch timeout.
	minSlowWrites = 4
	// maxWriteGap allows for the application's work between two writes, and for a busy machine.
	maxWriteGap = clientprofile.WriterBatchTimeout * 5 / 4
)

// slowWriters lists the clients that are still writing, at the rate of a kafka-go Writer that waits
// for its default batch timeout. A slow handler can have that rate too, so the advice has a condition.
func (c Cluster) slowWriters() Cause {
	_, recent := c.Broker.Journal.Requests(journal.RequestQuery{Key: wire.Produce, VisibleTo: c.Scope})
	byClient := map[string][]journal.RequestEntry{}
	for _, e := range recent {
		byClient[e.Client] = append(byClient[e.Client], e)
	}
	var lines []string
	for _, client := range sorted.Keys(byClient) {
		if writes := byClient[client]; followsBatchTimeout(writes) && c.looksLikeWriter(writes[len(writes)-1]) {
			lines = append(lines, fmt.Sprintf("client %q is still writing, with one Produce request per second; it looks like "+
				"kafka-go, whose Writer waits that long for a batch to fill, also with the adapter; "+
				"if the application has the default BatchTimeout, set a lower one", client))
		}
	}
	return Possible.Of("clients", lines...)
}

// followsBatchTimeout reports whether the latest writes are one batch timeout apart, and continue.
func followsBatchTimeout(writes []journal.RequestEntry) bool {
	// One call sends a request for each partition.
	writes = slices.CompactFunc(slices.Clone(writes), func(a, b journal.RequestEntry) bool {
		return a.At.Sub(b.At).Abs() < clientprofile.WriterBatchTimeout/10
	})
	if len(writes) < minSlowWrites || time.Since(writes[len(writes)-1].At) > maxWriteGap {
		return false
	}
	writes = writes[len(writes)-minSlowWrites:]
	for i, next := range writes[1:] {
		if gap := next.At.Sub(writes[i].At); gap < clientprofile.WriterBatchTimeout || gap > maxWriteGap {
			return false
		}
	}
	return true
}

func (c Cluster) looksLikeWriter(write journal.RequestEntry) bool {
	_, handshakes := c.Broker.Journal.Requests(journal.RequestQuery{Key: wire.ApiVersions, Client: write.Client, VisibleTo: c.Scope})
	return slices.ContainsFunc(handshakes, func(e journal.RequestEntry) bool {
		return clientprofile.LooksLikeWriter(e.Version, write.Version)
	})
}
