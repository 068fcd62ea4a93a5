package api

import (
	"cmp"
	"fmt"
	"maps"
	"net/http"
	"slices"

	"github.com/fakekafka/fakekafka/fakekafka"
)

func sessionOf(s fakekafka.FetchSession) object {
	partitions := partitionMap{}
	for _, p := range s.Partitions {
		topic := cmp.Or(p.Topic, "(unknown topic ID)")
		partitions[topic] = append(partitions[topic], p.Partition.Partition)
	}
	return object{
		"id": s.ID, "broker": s.Broker, "client_id": s.ClientID, "epoch": s.Epoch,
		"created": s.Created, "last_used": s.LastUsed, "partitions": partitions,
	}
}

func (s *server) listSessions(*http.Request) (any, error) {
	stats := s.k.FetchSessions().Stats()
	return object{
		"sessions":          convert(s.k.FetchSessions().List(), sessionOf),
		"cached_partitions": stats.NumIncrementalFetchPartitionsCached,
		"evictions":         stats.IncrementalFetchSessionEvictions,
		"forced_evictions":  stats.ForcedEvictions,
		"clients": convert(slices.Sorted(maps.Keys(stats.Clients)), func(id string) object {
			c := stats.Clients[id]
			return object{"client_id": id, "full": c.Full, "incremental": c.Incremental, "not_found": c.NotFound, "invalid_epoch": c.InvalidEpoch}
		}),
	}, nil
}

func (s *server) evictSession(r *http.Request) (any, error) {
	for _, session := range s.k.FetchSessions().List() {
		if fmt.Sprint(session.ID) == r.PathValue("id") {
			return nil, notFound(s.k.FetchSessions().Evict(session.ID))
		}
	}
	return nil, s.history.unknownID(fmt.Errorf("there is no fetch session %.20q", r.PathValue("id")))
}

func (s *server) evictAllSessions(*http.Request) (any, error) {
	return object{"evicted": s.k.FetchSessions().EvictAll()}, nil
}
