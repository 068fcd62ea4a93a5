package inject

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/search/decode"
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
	failed := slices.MaxFunc(candidates, func(a, b decode.Partition) int {
		return cmp.Or(cmp.Compare(a.Topic, b.Topic), cmp.Compare(a.Index, b.Index))
	})
	setPartition(resp, failed.Topic, failedPartition(failed.Index, code))
	in.failedPolls.add(cl, resp)
	in.rec.trace.add(c.Process.Name(), fmt.Sprintf("received %s for %s-%d", code, failed.Topic, failed.Index), false)
}

// failedPolls tracks whether the test could notice a discarded poll. A worker that commits only what it
// has handled loses those records only if later ones follow in their partition.
type failedPolls struct {
	client   *client
	ends     map[decode.Partition]int64 // the high watermarks of the partitions that came with the error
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

// deliveredEnds returns the high watermarks of the partitions for which a Fetch response has records.
func deliveredEnds(resp kmsg.Response) map[decode.Partition]int64 {
	ends := map[decode.Partition]int64{}
	for _, f := range decode.Fetches(resp) {
		if f.HasRecords() {
			ends[f.Partition] = f.HighWatermark
		}
	}
	return ends
}

// fetchedPartitions returns the partitions of a Fetch, with those that an incremental response omits.
func (in *injector) fetchedPartitions(broker int, resp *kmsg.FetchResponse) (empty, withRecords []decode.Partition) {
	hasRecords := map[decode.Partition]bool{}
	for _, session := range in.k.FetchSessions().List() {
		if int(session.Broker) == broker && session.ID == resp.SessionID {
			for _, p := range session.Partitions {
				hasRecords[decode.Partition{Topic: p.Topic, Index: p.Partition.Partition}] = false
			}
		}
	}
	for _, f := range decode.Fetches(resp) {
		hasRecords[f.Partition] = f.HasRecords()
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
