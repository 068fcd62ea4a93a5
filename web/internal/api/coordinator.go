package api

import (
	"errors"
	"net/http"
)

// moveCoordinator does not need the group to exist, so that a test can choose the first coordinator.
func (s *server) moveCoordinator(r *http.Request) (any, error) {
	var body struct {
		Broker *int32 `json:"broker"`
	}
	if err := decode(r, &body); err != nil {
		return nil, err
	}
	if body.Broker == nil {
		return nil, errors.New(`broker is required, as in {"broker": 2}`)
	}
	broker := int(*body.Broker)
	if err := s.checkBrokerID(broker); err != nil {
		return nil, err
	}
	return nil, conflict(s.k.Group(r.PathValue("group")).MoveCoordinator(broker))
}

func (s *server) reloadCoordinator(r *http.Request) (any, error) {
	if err := noBody(r); err != nil {
		return nil, err
	}
	return nil, conflict(s.k.Group(r.PathValue("group")).ReloadCoordinator())
}
