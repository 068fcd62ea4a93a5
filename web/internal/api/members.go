package api

import (
	"cmp"
	"errors"
	"net/http"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// member returns the member or the instance in the request's path, and an error if the name is
// unknown or ambiguous.
func (s *server) member(r *http.Request) (*fakekafka.MemberHandle, error) {
	group, name := r.PathValue("group"), r.PathValue("member")
	return s.k.Group(group).Member(name), s.history.unknownID(s.core.CheckMember(group, name))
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

func (s *server) fence(r *http.Request) (any, error) {
	m, err := s.member(r)
	if err := cmp.Or(err, noBody(r)); err != nil {
		return nil, err
	}
	return nil, conflict(m.Fence())
}
