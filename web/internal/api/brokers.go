package api

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"strconv"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core"
)

func (s *server) listBrokers(*http.Request) (any, error) {
	leads := map[int]int{}
	for _, t := range s.k.Topics() {
		for _, p := range t.Partitions {
			if !t.Internal {
				leads[p.Leader]++
			}
		}
	}
	return object{"brokers": convert(s.core.Brokers(), func(b core.Broker) object {
		return object{"id": b.ID, "address": b.Address, "rack": b.Rack, "running": b.Running, "leader_count": leads[b.ID]}
	})}, nil
}

// checkBrokerID checks an ID in a request's body. The broker may be stopped.
func (s *server) checkBrokerID(id int) error {
	if ids := s.k.NodeIDs(); !slices.Contains(ids, id) {
		return fmt.Errorf("there is no broker %d; the IDs are %v", id, ids)
	}
	return nil
}

// broker returns the broker in the request's path, which must be running or stopped as given.
func (s *server) broker(r *http.Request, running bool) (*fakekafka.BrokerHandle, error) {
	for _, b := range s.core.Brokers() {
		switch {
		case strconv.Itoa(b.ID) != r.PathValue("id"):
		case b.Running == running:
			return s.k.Broker(b.ID), nil
		case b.Running:
			return nil, conflict(fmt.Errorf("broker %d is already running", b.ID))
		default:
			return nil, conflict(fmt.Errorf("broker %d is already stopped", b.ID))
		}
	}
	return nil, notFound(fmt.Errorf("there is no broker %.20q; the IDs are %v", r.PathValue("id"), s.k.NodeIDs()))
}

func (s *server) stopBroker(r *http.Request) (any, error) {
	var body struct {
		Kill bool `json:"kill"`
	}
	b, err := s.broker(r, true)
	if err := cmp.Or(decode(r, &body), err); err != nil {
		return nil, err
	}
	s.resetter.sockets.RLock()
	defer s.resetter.sockets.RUnlock()
	if body.Kill {
		return nil, conflict(b.Kill())
	}
	return nil, conflict(b.Stop())
}

func (s *server) startBroker(r *http.Request) (any, error) {
	b, err := s.broker(r, false)
	if err := cmp.Or(noBody(r), err); err != nil {
		return nil, err
	}
	s.resetter.sockets.RLock()
	defer s.resetter.sockets.RUnlock()
	return nil, conflict(b.Start())
}
