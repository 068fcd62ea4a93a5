//go:build long

package oracle

import (
	"encoding/binary"
	"fmt"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// span is the offsets from from up to, but not including, to.
type span struct{ from, to int64 }

// leadsTo reports whether a client that took some of these records can be at offset.
func (s span) leadsTo(offset int64) bool { return s.from < offset && offset <= s.to }

// cursor is what the requests and responses show of one client's position in one partition.
type cursor struct {
	sent  span  // the last records that it was sent
	asked stamp // when it asked for them
}

// stamp is a client's relation to a partition at the time of a request.
type stamp struct {
	broker      int
	holds       bool // by its callbacks
	assignments int  // how often it has been assigned the partition
	lookups     int  // how often it has asked for an offset in it
	releases    int  // how often any member has released it
}

func (in *incarnation) stamp(p partition, broker int) stamp {
	return stamp{broker, in.holds[p], in.assignments[p], in.lookups[p], in.rec.releases[p]}
}

// fetchesOn reports whether a request at offset continues the last response for the application. It
// does not if the client has looked up its position for a new assignment, or has given the partition up.
func (in *incarnation) fetchesOn(cur cursor, now stamp, offset int64) bool {
	reset := now.lookups != cur.asked.lookups && now.assignments != cur.asked.assignments
	return cur.sent.leadsTo(offset) && !reset && (cur.asked.holds || now.holds || !in.joined)
}

type sessionID struct {
	broker int
	id     int32
}

// session is a fetch session as its client has defined it.
type session struct {
	clientID   string
	partitions map[partition]bool
}

// fetch is a request that has no response yet.
type fetch struct {
	client *incarnation
	stamps map[partition]stamp
}

// watchFetches reads the clients' requests and responses, as a packet capture would. No client
// reports its fetch sessions, or which records it has fetched ahead of its polls.
func (w *world) watchFetches() {
	waiting := map[uint64]fetch{} // guarded by the record's lock
	w.k.On(fakekafka.ListOffsets).Optional().Before(func(c *fakekafka.Call) {
		w.rec.locked(func() { w.rec.noteLookup(c.Client, c.Request.(*kmsg.ListOffsetsRequest)) })
	})
	w.k.On(fakekafka.Fetch).Optional().When(func(c *fakekafka.Call) bool {
		w.rec.locked(func() { waiting[c.ID] = w.noteFetch(c, c.Request.(*kmsg.FetchRequest)) })
		return true
	}).Observe(func(c *fakekafka.Call) {
		w.rec.locked(func() {
			if resp, ok := c.Response.(*kmsg.FetchResponse); ok {
				w.noteResponse(c, waiting[c.ID], resp)
			}
			delete(waiting, c.ID)
		})
	})
}

func (r *record) noteLookup(clientID string, req *kmsg.ListOffsetsRequest) {
	if in := r.clients[clientID]; in != nil {
		for _, t := range req.Topics {
			for _, rp := range t.Partitions {
				in.lookups[partition{t.Topic, rp.Partition}]++
			}
		}
	}
}

// named returns a partition of a topic that a message identifies by name or by ID.
func (r *record) named(topic string, id [16]byte, index int32) partition {
	if topic == "" {
		topic = r.topicNames[id]
	}
	return partition{topic, index}
}

// requested calls f with each partition that a request lists.
func (r *record) requested(req *kmsg.FetchRequest, f func(p partition, offset int64)) {
	for _, t := range req.Topics {
		for _, rp := range t.Partitions {
			f(r.named(t.Topic, t.TopicID, rp.Partition), rp.FetchOffset)
		}
	}
}

func (w *world) noteFetch(c *fakekafka.Call, req *kmsg.FetchRequest) fetch {
	r := w.rec
	if s := r.sessions[sessionID{c.Broker, req.SessionID}]; s != nil && req.SessionEpoch > 0 {
		r.requested(req, func(p partition, _ int64) { s.partitions[p] = true })
		for _, t := range req.ForgottenTopics {
			for _, index := range t.Partitions {
				delete(s.partitions, r.named(t.Topic, t.TopicID, index))
			}
		}
	}
	f := fetch{r.clients[c.Client], map[partition]stamp{}}
	if f.client == nil {
		return f
	}
	r.requested(req, func(p partition, offset int64) {
		if !r.exists(p) {
			return
		}
		if cur, now := f.client.cursors[p], f.client.stamp(p, c.Broker); f.client.fetchesOn(cur, now, offset) {
			r.fetchOn(p, span{cur.sent.from, offset}, now == cur.asked)
		}
		if log := r.partitions[p]; len(log.chosen) > 0 || w.latest && log.resets() {
			r.passOver(p, offset)
		}
	})
	for p := range r.partitions {
		f.stamps[p] = f.client.stamp(p, c.Broker)
	}
	return f
}

func (w *world) noteResponse(c *fakekafka.Call, f fetch, resp *kmsg.FetchResponse) {
	r, id := w.rec, sessionID{c.Broker, resp.SessionID}
	if req := c.Request.(*kmsg.FetchRequest); req.SessionEpoch == 0 && resp.SessionID != 0 {
		s := &session{c.Client, map[partition]bool{}}
		r.requested(req, func(p partition, _ int64) { s.partitions[p] = true })
		r.sessions[id] = s
	}
	for _, t := range resp.Topics {
		for _, rp := range t.Partitions {
			p, sent := r.named(t.Topic, t.TopicID, rp.Partition), w.offsetsIn(rp.RecordBatches)
			if f.client == nil || sent.from == sent.to || !r.exists(p) {
				continue
			}
			r.partitions[p].responses = append(r.partitions[p].responses, sent)
			r.each(p, sent, func(e *entry) { e.sentIn = append(e.sentIn, id) })
			// The response to a canceled request may follow those of later ones.
			if asked := f.stamps[p]; asked.assignments >= f.client.cursors[p].asked.assignments {
				f.client.cursors[p] = cursor{sent, asked}
			}
		}
	}
}

// offsetsIn returns the offsets that the client can take from a sequence of record batches.
func (w *world) offsetsIn(batches []byte) (s span) {
	const lengthAt, lengthEnd, codecAt, lastDeltaAt, recordsAt = 8, 12, 22, 23, 61
	for first := true; len(batches) >= recordsAt; first = false {
		base := int64(binary.BigEndian.Uint64(batches))
		if first {
			s = span{base, base}
		}
		size := lengthEnd + int(binary.BigEndian.Uint32(batches[lengthAt:]))
		if size <= len(batches) {
			s.to, batches = base+int64(binary.BigEndian.Uint32(batches[lastDeltaAt:]))+1, batches[size:]
			continue
		}
		isCompressed := batches[codecAt]&7 != 0
		w.seen.add(fmt.Sprintf("response ends inside a batch: compressed=%t", isCompressed))
		var r kmsg.Record
		for rest := batches[recordsAt:]; w.lib.readsPartialBatches && !isCompressed && r.ReadFrom(rest) == nil; {
			s.to, rest = base+int64(r.OffsetDelta)+1, rest[len(r.AppendTo(nil)):]
		}
		break
	}
	return s
}
