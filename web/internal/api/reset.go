package api

import (
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core"
)

// resetter passes each request to the server of the current cluster. A reset replaces both, so the
// API's own state, such as its faults, starts again too.
type resetter struct {
	mu      sync.Mutex // held during a reset, so that new requests wait for the new cluster
	current *server
	handler http.Handler
	broken  error // of a reset that closed the cluster and could not start the next one

	// down is set while broken is. The health check reads it, so that it does not wait for a reset.
	down atomic.Bool

	// sockets is read-locked while a request stops or starts a broker, or starts an instance. Closing
	// a cluster does not wait for that, so the next one could find a port in use. Lock it before mu.
	sockets sync.RWMutex
}

// serve makes k the current cluster.
func (h *resetter) serve(k *fakekafka.Cluster, past history) {
	s := &server{k: k, core: core.Of(k), resetter: h, history: past}
	s.epoch, s.faults.lastID = s.newEpoch(), past.faults
	h.current, h.handler, h.broken = s, s.handler(), nil
	h.down.Store(false)
}

// health omits the cause of a failure, because it needs no token.
func (h *resetter) health(*http.Request) (any, error) {
	if h.down.Load() {
		return nil, withStatus(http.StatusServiceUnavailable, errors.New("the broker is down until a reset succeeds; its log has the cause"))
	}
	return object{"status": "ok"}, nil
}

// unlessReset discards the result of a request that a reset has overlapped, because it may come
// from a closed cluster.
func (s *server) unlessReset(e endpoint) endpoint {
	return func(r *http.Request) (any, error) {
		result, err := e(r)
		h := s.resetter
		h.mu.Lock()
		defer h.mu.Unlock()
		switch {
		case h.broken != nil:
			return nil, h.broken
		case h.current != s:
			return nil, conflict(errors.New("the broker was reset during this request"))
		}
		return result, err
	}
}

func (h *resetter) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	h.mu.Lock()
	handler, broken := h.handler, h.broken
	h.mu.Unlock()
	if broken != nil && r.URL.Path != "/api/v1/reset" {
		handler = endpoint(func(*http.Request) (any, error) { return nil, broken })
	}
	handler.ServeHTTP(w, r)
}

func (s *server) reset(r *http.Request) (any, error) {
	if err := noBody(r); err != nil {
		return nil, err
	}
	h := s.resetter
	h.sockets.Lock()
	defer h.sockets.Unlock()
	h.mu.Lock()
	defer h.mu.Unlock()
	old := h.current.core // another reset may have replaced s
	if old.Reset == nil {
		return nil, conflict(errors.New("only the fakekafka command can reset its broker; in Go, start a cluster or a Scope for each test"))
	}
	successor, err := old.Reset()
	switch {
	case err == nil:
		h.serve(successor.(*fakekafka.Cluster), h.current.historyAtEnd())
		return nil, nil
	case old.Backend.CheckOpen() == nil:
		return nil, conflict(err)
	}
	h.broken = conflict(fmt.Errorf("the broker is down until a reset succeeds: %s", strings.TrimPrefix(err.Error(), "fakekafka: ")))
	h.down.Store(true)
	return nil, h.broken
}
