package dataplane

import (
	"slices"

	"github.com/fakekafka/fakekafka/fetchsession"
	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
	"github.com/fakekafka/fakekafka/internal/evidence/ledger"
)

// This file decides whether a client still uses a fetch session. A client that has nothing left to
// read from a broker sends it no further request, so the session stays there with its partitions.
// Silence alone proves nothing, because a client is also silent while it has buffered records.

// sessionUse is a snapshot of a session and of its latest request.
type sessionUse struct {
	FetchSession
	holder  *openSession
	used    uint64      // see openSession
	waiting bool        // the request is still waiting for records
	conn    ledger.Conn // its Socket is set only while the request waits
}

// disconnected reports whether the client has closed the connection. A waiting fetch can take a
// while to notice that, and a client cancels a fetch in this way.
func (s sessionUse) disconnected() bool {
	return s.conn.Socket != nil && s.conn.Socket.Abandoned() || concurrent.Closed(s.conn.Done)
}

// sessionsInOrder returns the open sessions, ordered by broker and ID.
func (h *Handler) sessionsInOrder() (all []sessionUse) {
	for _, cache := range h.allCaches() {
		cache.eachShard(func(sh *sessionShard) {
			for _, s := range sh.cache.Sessions() {
				o := s.Holder.(*openSession)
				o.mu.Lock()
				conn := ledger.Conn{Done: o.disconnected}
				if o.waiter != nil {
					conn = ledgerConn(o.waiter.r)
				}
				all = append(all, sessionUse{FetchSession{cache.broker, s.Info()}, o, o.used, o.waiter != nil, conn})
				o.mu.Unlock()
			}
		})
	}
	return all
}

// wantedPartitions returns a session's partitions, except those that its client has lost in a
// rebalance and those that were deleted. It returns none if the client has disconnected.
func (h *Handler) wantedPartitions(s sessionUse) []fetchsession.MemberInfo {
	if s.disconnected() {
		return nil
	}
	meta := h.Meta.Load()
	return slices.DeleteFunc(slices.Clone(s.Partitions), func(m fetchsession.MemberInfo) bool {
		p := meta.Partition(m.Topic, m.Partition.Partition)
		return p == nil || p.Deliveries.Released(s.conn.Done, s.ClientID)
	})
}

type clientPartition struct {
	client, topic string
	partition     int32
}

// lastUses has, for each client and partition, the most recently used session that contains it.
type lastUses map[clientPartition]*sessionUse

func latestUses(sessions []sessionUse) lastUses {
	latest := lastUses{}
	for i := range sessions {
		s := &sessions[i]
		for _, m := range s.Partitions {
			key := clientPartition{s.ClientID, m.Topic, m.Partition.Partition}
			if other := latest[key]; other == nil || other.used < s.used {
				latest[key] = s
			}
		}
	}
	return latest
}

// supersede reports whether the client has gone on to read all wanted partitions of an evicted
// session from other brokers, as it does after a leader change or a redirect to its rack. If a
// request was waiting in the session, those reads are another consumer's with the same client ID.
func (l lastUses) supersede(v eviction) bool {
	mayHaveMoved := !v.waiting && len(v.wanted) > 0 && len(v.gained) == 0
	return mayHaveMoved && !slices.ContainsFunc(v.wanted, func(m fetchsession.MemberInfo) bool {
		return !l.isReadElsewhere(v, m)
	})
}

// isReadElsewhere reports whether the client's ID has fetched a partition from another broker since it
// used an evicted session.
func (l lastUses) isReadElsewhere(v eviction, m fetchsession.MemberInfo) bool {
	s := l[clientPartition{v.ClientID, m.Topic, m.Partition.Partition}]
	return s != nil && s.Broker != v.Broker && s.used > v.used
}

// read is the reason why a session had a partition.
type read struct {
	fetchsession.MemberInfo
	broker     int32
	partition  *metadata.Partition // nil if it was deleted
	fromLeader bool
	members    []ledger.Member // those for which the connection has fetched it
}

func (r read) isDeleted(meta *metadata.Snapshot) bool {
	return r.partition == nil || meta.Partition(r.Topic, r.Partition.Partition) != r.partition
}

// isHandedOver reports whether the members of a read have lost its partition in a rebalance. It runs on the loop.
func (h *Handler) isHandedOver(r read) bool {
	return h.Ledger.HaveHandedOver(r.members, ledger.TopicPartition{Topic: r.Topic, Partition: r.Partition.Partition})
}

func (h *Handler) readsOf(s sessionUse) []read {
	meta, reads := h.Meta.Load(), make([]read, len(s.Partitions))
	for i, m := range s.Partitions {
		reads[i].MemberInfo = m
		if p := meta.Partition(m.Topic, m.Partition.Partition); p != nil {
			reads[i] = read{m, s.Broker, p, p.State.Load().Leader == s.Broker, p.Deliveries.FetchedFor(s.conn.Done)}
		}
	}
	return reads
}

// isNeeded reports whether the client of an evicted session still has a partition to read from that broker.
// A client that has closed or has left its group counts as needing it, because the eviction may have
// crashed it. It runs on the loop.
func (h *Handler) isNeeded(v eviction, latest lastUses) bool {
	meta := h.Meta.Load()
	return len(v.gained) > 0 || slices.ContainsFunc(v.reads, func(r read) bool {
		if r.isDeleted(meta) {
			return false
		}
		// Without a new leader, the reads beside a waiting request are another consumer's with the same ID.
		mayHaveMoved := !v.waiting || (r.fromLeader && r.partition.State.Load().Leader != v.Broker)
		hasMoved := mayHaveMoved && latest.isReadElsewhere(v, r.MemberInfo)
		return !hasMoved && !h.isHandedOver(r)
	})
}
