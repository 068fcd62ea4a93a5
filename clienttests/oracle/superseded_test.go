//go:build long

package oracle

import (
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// offer is a partition in a KIP-848 assignment for which the client has not had a callback yet.
type offer struct {
	topicID   [16]byte
	withdrawn bool // the latest assignment lacks it
}

// watchSupersededAssignments adds the callbacks that a KIP-848 client omits when the coordinator
// takes a partition back before the client has looked up its topic. No broker can tell that from a
// client that took the partition and revoked it between two heartbeats.
func (w *world) watchSupersededAssignments() {
	k := w.k
	k.On(fakekafka.ConsumerGroupHeartbeat).Optional().When(func(c *fakekafka.Call) bool {
		if req := c.Request.(*kmsg.ConsumerGroupHeartbeatRequest); req.MemberEpoch > 0 && req.Topics != nil {
			w.noteAcknowledgement(k, c.Client, req.Topics)
		}
		return true
	}).Observe(func(c *fakekafka.Call) {
		if resp, ok := c.Response.(*kmsg.ConsumerGroupHeartbeatResponse); ok && (resp.ErrorCode != 0 || resp.Assignment != nil) {
			w.noteOffers(k, c.Client, resp.Assignment)
			w.rec.locked(func() { w.rec.clients[c.Client].groupNotFound = resp.ErrorCode == kerr.GroupIDNotFound.Code })
		}
	})
}

func topicNames(k *fakekafka.Cluster) map[[16]byte]string {
	names := map[[16]byte]string{}
	for _, t := range k.Topics() {
		names[t.ID] = t.Name
	}
	return names
}

// noteOffers records an assignment, which is nil if the heartbeat was rejected.
func (w *world) noteOffers(k *fakekafka.Cluster, clientID string, a *kmsg.ConsumerGroupHeartbeatResponseAssignment) {
	names := topicNames(k)
	w.rec.locked(func() {
		in := w.rec.clients[clientID]
		if a == nil || in.offers == nil {
			in.offers = map[partition]offer{}
		}
		for p, o := range in.offers {
			in.offers[p] = offer{o.topicID, true}
		}
		if a == nil {
			return
		}
		for _, t := range a.Topics {
			for _, index := range t.Partitions {
				if p := (partition{names[t.TopicID], index}); !in.holds[p] {
					in.offers[p] = offer{topicID: t.TopicID}
				}
			}
		}
	})
}

func (w *world) noteAcknowledgement(k *fakekafka.Cluster, clientID string, owned []kmsg.ConsumerGroupHeartbeatRequestTopic) {
	names := topicNames(k)
	var in *incarnation
	var skipped []partition
	w.rec.locked(func() {
		in = w.rec.clients[clientID]
		maps.DeleteFunc(in.offers, func(p partition, o offer) bool {
			claimed := slices.ContainsFunc(owned, func(t kmsg.ConsumerGroupHeartbeatRequestTopic) bool {
				return t.TopicID == o.topicID && slices.Contains(t.Partitions, p.index)
			})
			if !o.withdrawn || claimed {
				return false
			}
			if _, exists := names[o.topicID]; exists && w.rec.owners[p] == "" {
				skipped = append(skipped, p)
			}
			return true
		})
	})
	if len(skipped) > 0 {
		w.rec.note(nil, "    %s: skipped an assignment", clientID)
		in.assigned(skipped)
		in.revoked(skipped)
	}
}
