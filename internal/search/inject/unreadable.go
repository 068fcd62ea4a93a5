package inject

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// makeUnreadable marks a Fetch for failOnePartition. The broker cannot see whether the application
// stops at the error, because its client goes on fetching. So every process is restarted once it has
// received no records for a while.
func (in *injector) makeUnreadable(r *request) bool {
	e := newPermanentError(r.fault)
	in.mu.Lock()
	r.client.unreadable = e
	in.mu.Unlock()
	in.restartAfter(r, e, "is restarted, in case it has stopped at the failed fetch")
	return in.reject(r)
}

// failOnePartition rewrites the response to the marked Fetch. A client's first fetch can lack all
// partitions but one, so the error is repeated once if it could not come with records before.
func (in *injector) failOnePartition(c *fakekafka.Call) {
	cl := in.clientOf(c.Process)
	resp, ok := c.Response.(*kmsg.FetchResponse)
	if !ok || cl == nil {
		return
	}
	candidates, withRecords := in.fetchedPartitions(c.Broker, resp)
	in.mu.Lock()
	defer in.mu.Unlock()
	in.failedPolls.noteFetch(cl, resp)
	e := cl.unreadable
	if e == nil || len(withRecords) == 0 {
		return
	}
	e.last = time.Now()
	code, several := e.fault.ErrorCode(), len(candidates)+len(withRecords) > 1
	if e.cameWithRecords || (!several && in.rejected[c.ID] != code) {
		return
	}
	e.cameWithRecords = several
	// The retry of a partition with records gives the test some output, which it may be waiting for.
	if len(withRecords) > 1 || !several {
		candidates = withRecords
	}
	failed := slices.MaxFunc(candidates, func(a, b partitionOf) int {
		return cmp.Or(cmp.Compare(a.topic, b.topic), cmp.Compare(a.index, b.index))
	})
	setPartition(resp, failed.topic, failedPartition(failed.index, code))
	in.failedPolls.add(cl, resp)
	in.rec.trace.add(c.Process.Name(), fmt.Sprintf("received %s for %s-%d", code, failed.topic, failed.index), false)
}

// failedPolls tracks whether the test could notice a discarded poll. A worker that commits only what it
// has handled loses those records only if later ones follow in their partition.
type failedPolls struct {
	client   *client
	ends     map[partitionOf]int64 // the high watermarks of the partitions that came with the error
	followed bool
}

func (f *failedPolls) add(cl *client, resp *kmsg.FetchResponse) {
	f.client, f.ends = cl, deliveredEnds(resp)
}

func (f *failedPolls) noteFetch(cl *client, resp *kmsg.FetchResponse) {
	for p, end := range deliveredEnds(resp) {
		// Another incarnation may only be receiving the same records again.
		if before, ok := f.ends[p]; ok && (cl == f.client || end > before) {
			f.followed = true
		}
	}
}

// deliveredEnds returns the high watermarks of the partitions with records.
func deliveredEnds(resp *kmsg.FetchResponse) map[partitionOf]int64 {
	ends := map[partitionOf]int64{}
	for _, t := range resp.Topics {
		for _, p := range t.Partitions {
			if len(p.RecordBatches) > 0 {
				ends[partitionOf{topic: t.Topic, index: p.Partition}] = p.HighWatermark
			}
		}
	}
	return ends
}

// fetchedPartitions returns the partitions of a Fetch, with those that an incremental response omits.
func (in *injector) fetchedPartitions(broker int, resp *kmsg.FetchResponse) (empty, withRecords []partitionOf) {
	hasRecords := map[partitionOf]bool{}
	for _, session := range in.k.FetchSessions().List() {
		if int(session.Broker) == broker && session.ID == resp.SessionID {
			for _, p := range session.Partitions {
				hasRecords[partitionOf{topic: p.Topic, index: p.Partition.Partition}] = false
			}
		}
	}
	for _, t := range resp.Topics {
		for _, p := range t.Partitions {
			hasRecords[partitionOf{topic: t.Topic, index: p.Partition}] = len(p.RecordBatches) > 0
		}
	}
	for p, has := range hasRecords {
		if has {
			withRecords = append(withRecords, p)
		} else {
			empty = append(empty, p)
		}
	}
	return empty, withRecords
}

// setPartition replaces or adds the result of one partition.
func setPartition(resp *kmsg.FetchResponse, topic string, result kmsg.FetchResponseTopicPartition) {
	same := func(p kmsg.FetchResponseTopicPartition) bool { return p.Partition == result.Partition }
	last := len(resp.Topics)
	for i, t := range resp.Topics { // a session can list a topic several times
		if t.Topic == topic {
			resp.Topics[i].Partitions, last = slices.DeleteFunc(t.Partitions, same), i
		}
	}
	if last == len(resp.Topics) {
		resp.Topics = append(resp.Topics, kmsg.FetchResponseTopic{Topic: topic})
	}
	resp.Topics[last].Partitions = append(resp.Topics[last].Partitions, result)
}
