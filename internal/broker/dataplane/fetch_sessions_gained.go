package dataplane

import (
	"slices"

	"github.com/fakekafka/fakekafka/fetchsession"
)

// A client that reads none of a session's partitions from that broker any more still needs the broker if it
// has become the leader of another of the client's partitions, as when two leaders swap. This file finds
// those partitions.

// readsByClient returns the current reads of each client that has a matching session, in all its sessions.
func (h *Handler) readsByClient(open []sessionUse, latest lastUses, match func(FetchSession) bool) map[string][]read {
	byClient := map[string][]read{}
	for _, s := range open {
		if match(s.FetchSession) {
			byClient[s.ClientID] = nil
		}
	}
	for _, s := range open {
		reads, isMatched := byClient[s.ClientID]
		if !isMatched {
			continue
		}
		s.Partitions = h.wantedPartitions(s)
		for _, r := range h.readsOf(s) {
			if latest[clientPartition{s.ClientID, r.Topic, r.Partition.Partition}].holder == s.holder {
				reads = append(reads, r)
			}
		}
		byClient[s.ClientID] = reads
	}
	return byClient
}

// gainedReads returns the reads that the client of an evicted session has to move to that session's broker.
// It returns none once a later session at that broker has one of them.
func (h *Handler) gainedReads(v eviction, sessions []sessionUse) (gained []read) {
	meta := h.Meta.Load()
	for _, r := range v.clientReads {
		if r.broker == v.Broker || r.isDeleted(meta) {
			continue
		}
		// A follower fences a read with an old epoch, so that its client turns to the leader too.
		state := r.partition.State.Load()
		isFenced := r.CurrentLeaderEpoch >= 0 && r.CurrentLeaderEpoch < state.Epoch
		if state.Leader == v.Broker && (r.fromLeader || isFenced) {
			gained = append(gained, r)
		}
	}
	hasArrived := func(s sessionUse) bool {
		isLater := s.ClientID == v.ClientID && s.Broker == v.Broker && s.used > v.used
		return isLater && commonPartitions(partitionsOf(gained), s.Partitions) > 0
	}
	if len(gained) == 0 || slices.ContainsFunc(sessions, hasArrived) {
		return nil
	}
	return gained
}

func partitionsOf(reads []read) []fetchsession.MemberInfo {
	partitions := make([]fetchsession.MemberInfo, len(reads))
	for i, r := range reads {
		partitions[i] = r.MemberInfo
	}
	return partitions
}
