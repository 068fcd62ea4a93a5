package server

import (
	"errors"
	"strings"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core"
)

// reset implements core.Cluster.Reset.
func (s *Server) reset() (successor any, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		return nil, errors.New("fakekafka is exiting")
	}
	k, err := s.replaceCluster()
	switch {
	case err == nil:
		s.Log.Info("the broker was reset")
		return k, nil
	case core.Of(s.cluster).Backend.CheckOpen() == nil:
		s.Log.Warn("the reset was rejected; the broker is unchanged", "error", err)
	default:
		s.Log.Error("the reset failed; the broker is down until a reset succeeds", "error", err)
	}
	return nil, err
}

// replaceCluster starts a new cluster with the same options, so no state can survive by mistake.
func (s *Server) replaceCluster() (*fakekafka.Cluster, error) {
	if s.DataDir != "" {
		return nil, errors.New("a reset would delete the data that -data-dir keeps; start the broker without that flag")
	}
	if err := s.Input.ReadAgain(s.Log); err != nil {
		return nil, err
	}
	s.stopFollowing()
	if connected := core.Of(s.cluster).Embedded().Servers.StillConnected(0); len(connected) > 0 {
		s.Log.Warn("resetting while clients are connected; they may reconnect and affect the next test", "clients", strings.Join(connected, ", "))
	}
	s.noteRequired()
	s.cluster.Close()
	core.Of(s.cluster).Embedded().Meta.ReleaseRecords() // the page refers to it until the reset ends
	k, err := NewCluster(append(s.Options(), s.successor))
	if err != nil {
		return nil, err
	}
	s.cluster, s.wasReset = k, true
	if err := s.populate(); err != nil {
		k.Close() // clients must not see a part of the initial state
		return nil, err
	}
	return k, nil
}
