package coordinator

import (
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
)

// This file reports traffic that may precede a client's own rejoin to the group shards, which
// then release that client's held heartbeat.

// MetadataRequested reports a Metadata request. It may be called from any goroutine.
func (co *Groups) MetadataRequested(r *transport.Request) {
	client, req := groupClient(r), r.Body.(*kmsg.MetadataRequest)
	var topics map[string]bool
	if req.Topics != nil {
		topics = make(map[string]bool)
	}
	for _, t := range req.Topics {
		if t.Topic != nil {
			topics[*t.Topic] = true
		}
	}
	co.postToWaitingShards(func(sh *shard, now time.Time) groups.Effects {
		return sh.MetadataRequested(now, client, topics)
	})
}

// FetchingStopped reports that a client's fetch connection closed. It may be called from any
// goroutine.
func (co *Groups) FetchingStopped(clientID, host string) {
	client := groups.Client{ID: clientID, Host: host}
	co.postToWaitingShards(func(sh *shard, now time.Time) groups.Effects {
		return sh.FetchingStopped(now, client)
	})
}

func (co *Groups) postToWaitingShards(step func(*shard, time.Time) groups.Effects) {
	co.Loop.Post(func() {
		now := co.Clock.Now()
		for _, p := range co.order {
			if sh := co.shards[p]; len(sh.waiting) > 0 {
				co.apply(now, sh, step(sh, now))
			}
		}
	})
}
