package redpanda

import (
	"errors"
	"net/http"
	"net/http/httputil"
	"net/url"
	"sync"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/schemaregistry"
)

// registry forwards requests to a schema registry, so that the container can add TLS, users and
// restarts. The first request starts it, so a test that does not use it sees no topic _schemas.
type registry struct {
	cluster   *fakekafka.Cluster
	transport http.Transport

	mu     sync.Mutex
	proxy  *httputil.ReverseProxy
	closed bool
}

func (r *registry) ServeHTTP(w http.ResponseWriter, req *http.Request) {
	proxy, err := r.start()
	if err != nil {
		writeError(w, http.StatusInternalServerError, err.Error())
		return
	}
	proxy.ServeHTTP(w, req)
}

func (r *registry) start() (*httputil.ReverseProxy, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.closed {
		return nil, errors.New("the container was terminated")
	}
	if r.proxy != nil {
		return r.proxy, nil
	}
	backend, err := schemaregistry.New(r.cluster) // it closes with the cluster
	if err != nil {
		return nil, err
	}
	target, err := url.Parse(backend.URL())
	if err != nil {
		return nil, err
	}
	r.proxy = &httputil.ReverseProxy{
		Transport: &r.transport,
		Rewrite:   func(p *httputil.ProxyRequest) { p.SetURL(target) },
		ErrorHandler: func(w http.ResponseWriter, _ *http.Request, err error) {
			writeError(w, http.StatusBadGateway, err.Error())
		},
	}
	return r.proxy, nil
}

func (r *registry) close() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.closed = true
	r.transport.CloseIdleConnections()
}
