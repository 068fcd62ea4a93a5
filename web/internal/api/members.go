package api

import (
	"cmp"
	"errors"
	"net/http"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// member returns the member in the request's path, and an error unless exactly one has that name.
func (s *server) member(r *http.Request) (*fakekafka.MemberHandle, error) {
	m := s.k.Group(r.PathValue("group")).Member(r.PathValue("member"))
	_, err := m.State()
	return m, s.history.unknownID(err)
}

func (s *server) pause(r *http.Request) (any, error) {
	var body struct {
		Scope string `json:"scope"`
	}
	m, err := s.member(r)
	if err := cmp.Or(err, decode(r, &body)); err != nil {
		return nil, err
	}
	switch body.Scope {
	case "", "everything":
		return nil, conflict(m.Pause())
	case "group":
		return nil, conflict(m.Pause(fakekafka.GroupTraffic))
	}
	return nil, errors.New("scope must be everything or group")
}

func (s *server) resume(r *http.Request) (any, error) {
	if err := noBody(r); err != nil {
		return nil, err
	}
	m, _ := s.member(r) // the member may have expired during the pause
	return nil, conflict(m.Resume())
}

func (s *server) evict(r *http.Request) (any, error) {
	m, err := s.member(r)
	if err := cmp.Or(err, noBody(r)); err != nil {
		return nil, err
	}
	return nil, conflict(m.Evict())
}
