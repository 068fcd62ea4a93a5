package main

import (
	"errors"
	"net"
	"net/url"
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/cmd/fakekafka/internal/console"
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core"
)

// allowingResets calls wait, during which the HTTP API may replace the clusters.
func (s *server) allowingResets(wait func()) {
	for _, each := range s.all() {
		each.mu.Unlock()
		defer each.mu.Lock()
	}
	wait()
}

// reset implements core.Cluster.Reset.
func (s *server) reset() (successor any, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		return nil, errors.New("fakekafka is exiting")
	}
	k, err := s.replaceCluster()
	switch {
	case err == nil:
		s.logger.Info("the broker was reset")
		return k, nil
	case core.Of(s.cluster).Backend.CheckOpen() == nil:
		s.logger.Warn("the reset was rejected; the broker is unchanged", "error", err)
	default:
		s.logger.Error("the reset failed; the broker is down until a reset succeeds", "error", err)
	}
	return nil, err
}

// replaceCluster starts a new cluster with the same options, so no state can survive by mistake.
func (s *server) replaceCluster() (*fakekafka.Cluster, error) {
	if s.flags.storage.dir != "" {
		return nil, errors.New("a reset would delete the data that -data-dir keeps; start the broker without that flag")
	}
	if err := s.flags.load.readAgain(s.logger); err != nil {
		return nil, err
	}
	s.stopFollowing()
	if connected := core.Of(s.cluster).Embedded().Servers.StillConnected(0); len(connected) > 0 {
		s.logger.Warn("resetting while clients are connected; they may reconnect and affect the next test", "clients", strings.Join(connected, ", "))
	}
	s.flags.security.acls.noteRequired(s.cluster)
	s.cluster.Close()
	core.Of(s.cluster).Embedded().Meta.ReleaseRecords() // the page refers to it until the reset ends
	k, err := fakekafka.New(append(slices.Clip(s.options), s.successor)...)
	if err != nil {
		return nil, inFlagTerms(err)
	}
	s.cluster, s.wasReset = k, true
	if err := s.populate(); err != nil {
		k.Close() // clients must not see a part of the initial state
		return nil, err
	}
	s.stopFollowing = console.Follow(k, s.logger)
	return k, nil
}

// registryAddress returns where the registry listens. After a reset it keeps its port.
func (s *server) registryAddress() string {
	addr := s.flags.registry.address(s.flags.command != nil)
	if s.registry == nil {
		return addr
	}
	host, _, _ := net.SplitHostPort(addr)
	previous, _ := url.Parse(s.registry.URL()) // the registry has built it from its socket's address
	return net.JoinHostPort(host, previous.Port())
}
