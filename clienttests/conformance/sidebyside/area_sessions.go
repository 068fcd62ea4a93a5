package main

import "github.com/twmb/franz-go/pkg/kmsg"

// sessionsArea reads with incremental fetch sessions (KIP-227), while records are written and
// deleted.
var sessionsArea = area{
	name:             "sessions",
	partitions:       3,
	topics:           map[string]map[string]string{"t1": oldRecords(), "t2": oldRecords()},
	randomizePercent: 15,
	mutatePercent:    5,
	kinds: []kind{
		on(12, (*gen).sessionFetch),
		on(3, (*gen).validProduce),
		on(1, (*gen).deleteRecords),
	},
}

// sessionFetch usually continues the session. Otherwise it starts or ends one, or sends a wrong ID
// or epoch.
func (g *gen) sessionFetch(q *kmsg.FetchRequest) {
	q.MaxBytes, q.IsolationLevel = pick[int32](g.r, 1<<20, 1<<20, 1<<20, 300), 0
	if g.percent(10) {
		q.IsolationLevel = 1
	}
	q.Version = max(q.Version, 7)
	session := g.state.session
	switch {
	case session.id == 0 || g.percent(10):
		q.SessionID, q.SessionEpoch = pick(g.r, 0, session.id), 0
	case g.percent(80):
		q.SessionID, q.SessionEpoch = session.id, session.epoch
	default:
		q.SessionID, q.SessionEpoch = pick(g.r, session.id, session.id, session.id, 0, 1<<30), pick(g.r, -1, session.epoch+1, session.epoch-1, 0, -2)
	}
	topics := pick(g.r, 0, 0, 1, 1, 2)
	if q.SessionEpoch <= 0 {
		topics = 2
	}
	for range topics {
		t := kmsg.NewFetchRequestTopic()
		t.Topic = g.topic()
		t.TopicID = g.topicID(t.Topic)
		for range pick(g.r, 1, 2, 3) {
			p := g.fetchPartition()
			p.FetchOffset = g.r.Int64N(8)
			t.Partitions = append(t.Partitions, p)
		}
		q.Topics = append(q.Topics, t)
	}
	for g.percent(20) {
		t := kmsg.NewFetchRequestForgottenTopic()
		t.Topic = g.topic()
		t.TopicID = g.topicID(t.Topic)
		t.Partitions = []int32{g.partition()}
		q.ForgottenTopics = append(q.ForgottenTopics, t)
	}
}

// validProduce sends valid batches.
func (g *gen) validProduce(q *kmsg.ProduceRequest) {
	g.produce(q)
	q.TransactionID = nil
	for i := range q.Topics {
		q.Topics[i].Partitions[0].Records = batchOf(g.r, noProducer)
	}
}
