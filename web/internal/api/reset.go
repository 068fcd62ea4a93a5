package api

import (
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync"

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

	// sockets is read-locked while a request stops or starts a broker. Closing a cluster does not
	// wait for that, so the next cluster could find the broker's port in use. Lock it before mu.
	sockets sync.RWMutex
}

// serve makes k the current cluster.
func (h *resetter) serve(k *fakekafka.Cluster) {
	h.current = &server{k: k, core: core.Of(k), resetter: h}
	h.handler, h.broken = h.current.handler(), nil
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
		h.serve(successor.(*fakekafka.Cluster))
		return nil, nil
	case old.Backend.CheckOpen() == nil:
		return nil, conflict(err)
	}
	h.broken = conflict(fmt.Errorf("the broker is down until a reset succeeds: %s", strings.TrimPrefix(err.Error(), "fakekafka: ")))
	return nil, h.broken
}
