package api

import (
	"net/http"
	"time"

	"github.com/fakekafka/fakekafka/internal/security/httpguard"
)

func (s *server) cluster(r *http.Request) (any, error) {
	autoCreate, partitions := s.core.TopicDefaults()
	addresses, bound := []string{}, []string{}
	for _, l := range s.k.Listeners() {
		addresses, bound = append(addresses, l.Addrs...), append(bound, l.BoundAddrs...)
	}
	cluster := object{
		"addresses":          addresses,
		"auto_create_topics": autoCreate,
		"default_partitions": partitions,
		"brokers":            s.k.Addrs(),
		"started_at":         s.k.StartedAt(),
		"now":                s.k.Now(),
		"paused_clients":     append([]string{}, s.k.PausedClients()...),
		"waiting_clients":    s.waitingClients(),
		"event_count":        s.eventCount(),
		"diagnosis_count":    len(s.k.Diagnoses()),
	}
	if isForPage(r) {
		cluster["stopped_brokers"], cluster["broker_count"] = s.stoppedBrokers(), len(s.k.NodeIDs())
		if httpguard.IsLoopback(r.RemoteAddr) { // outside a container, its ports have other numbers
			cluster["bound_addresses"] = bound
		}
	}
	if guard := s.core.Options.Broker.Guard; guard != nil {
		m := guard.Status()
		cluster["memory"] = object{"used_bytes": m.InUse, "capacity_bytes": m.Capacity, "full": m.Full}
	}
	return cluster, nil
}

// waitingClients lists the clients that lockstep keeps out. It is not a part of a group's
// description, because a group does not exist before its first member has entered.
func (s *server) waitingClients() []object {
	list, b := []object{}, s.core.Embedded()
	b.Loop.Inspect(func() {
		for _, id := range b.Groups.LockstepGroups() {
			for _, w := range b.Groups.Clients(id).Waiting(time.Now()) {
				list = append(list, object{"group": id, "client_id": w.Client})
			}
		}
	})
	return list
}

func (s *server) diagnoses(*http.Request) (any, error) {
	list := []object{}
	for _, d := range s.k.Diagnoses() {
		list = append(list, object{"kind": d.Kind, "message": d.Message, "group": d.Group, "topic": d.Topic, "client_id": d.ClientID})
	}
	return object{"diagnoses": list}, nil
}

func (s *server) fastForward(r *http.Request) (any, error) {
	var body struct {
		Duration string `json:"duration"`
	}
	if err := decode(r, &body); err != nil {
		return nil, err
	}
	d, err := parseDuration("duration", body.Duration)
	if err != nil {
		return nil, err
	}
	if err := s.k.FastForward(d); err != nil {
		return nil, conflict(err)
	}
	return object{"now": s.k.Now()}, nil
}
