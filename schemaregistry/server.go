package schemaregistry

import (
	"context"
	"crypto/subtle"
	"errors"
	"net"
	"net/http"
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core/schemas"
	"github.com/fakekafka/fakekafka/internal/security/httpguard"
	"github.com/fakekafka/fakekafka/schemaregistry/internal/rest"
	"github.com/fakekafka/fakekafka/schemaregistry/internal/store"
)

// serve serves the API until ctx ends, and returns its URL. owner returns the process that opened
// a connection, or nil. The caller holds r.mu.
func (r *Registry) serve(ctx context.Context, address string, owner func(net.Conn) *fakekafka.Process) (string, error) {
	listener, err := r.host.Listen(address)
	if err != nil {
		return "", err
	}
	host, port, _ := net.SplitHostPort(listener.Addr().String())
	if net.ParseIP(host).IsUnspecified() {
		host = "localhost"
	}
	hosts := append(slices.Clip(r.options.hosts), httpguard.Hostname(address), host)
	api := rest.Server{Store: r.store, Memory: r.host.MemoryGuard()}
	if !r.k.IsReal() {
		api.KafkaClusterID = r.k.ClusterID()
	}
	server := &http.Server{Handler: handler{r, hosts, api}, ReadHeaderTimeout: time.Minute}
	server.ConnContext = func(ctx context.Context, c net.Conn) context.Context {
		return context.WithValue(ctx, processKey{}, owner(c))
	}
	r.serving.Go(func() { _ = server.Serve(listener) })
	r.serving.Go(func() {
		<-ctx.Done()
		_ = server.Close()
	})
	return "http://" + net.JoinHostPort(host, port), nil
}

// A cleanup that starts lateCleanup after a crash means that the crashed function still runs. Its
// port then stays open and returns errors, so that it cannot reach a listener that reuses the port.
const lateCleanup = 500 * time.Millisecond

// unreachable is the URL of a process that has none. No server can listen on port 0.
const unreachable = "http://127.0.0.1:0"

func (r *Registry) processURL(p *fakekafka.Process) (string, error) {
	if p == nil {
		return unreachable, errors.New("the process is nil")
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if url, ok := r.processes[p]; ok {
		return url, nil
	}
	if r.closed.Err() != nil || p.Context().Err() != nil {
		return unreachable, nil
	}
	ctx, cancel := context.WithCancel(r.closed)
	url, err := r.serve(ctx, freePort, from(p))
	if err != nil {
		cancel()
		return unreachable, err
	}
	r.processes[p] = url
	ended := make(chan time.Time, 1)
	context.AfterFunc(p.Context(), func() {
		ended <- time.Now()
		r.mu.Lock()
		defer r.mu.Unlock()
		delete(r.processes, p)
	})
	p.Cleanup(func() {
		if time.Since(<-ended) < lateCleanup {
			cancel()
		}
	})
	return url, nil
}

type handler struct {
	*Registry
	hosts []string
	api   rest.Server
}

func (h handler) ServeHTTP(w http.ResponseWriter, req *http.Request) {
	if err := h.admit(w, req); err != nil {
		rest.Failure(err).Write(w, req)
		return
	}
	admitted, release, err := h.api.Admit(req)
	if err != nil {
		rest.Failure(err).Write(w, req)
		return
	}
	defer release()
	call := rest.Read(w, admitted)
	var response rest.Response
	handle := func() error {
		if err := h.faults.apply(req.Context()); err != nil {
			response = rest.Failure(err)
		} else {
			response = call.Handle(h.api)
		}
		return nil
	}
	if p := sender(req); p == nil || call.Route == "" {
		_ = handle()
	} else if err := p.Step(schemas.StepPrefix+call.Route, handle); err != nil {
		response = rest.Failure(store.Errorf(http.StatusServiceUnavailable, "The schema registry is unavailable: %v", err))
	}
	release() // the client may be slow to read
	response.Write(w, req)
}

// admit applies the checks of the HTTP API, with a password in place of its token.
func (h handler) admit(w http.ResponseWriter, req *http.Request) error {
	open := len(h.options.users) == 0
	user, password, _ := req.BasicAuth()
	want, known := h.options.users[user]
	switch host := httpguard.Hostname(req.Host); {
	case open && !httpguard.IsLoopback(req.Host) && (host == "" || !slices.Contains(h.hosts, host)):
		return store.Errorf(http.StatusForbidden, "The host name %.100q is not allowed; add it with -schema-registry-host or the option AllowHosts", host)
	case !httpguard.SameOrigin(req) || httpguard.FromOtherSite(req):
		return store.Errorf(http.StatusForbidden, "Cross-origin requests are not allowed")
	case !open && (!known || subtle.ConstantTimeCompare([]byte(password), []byte(want)) != 1):
		w.Header().Set("WWW-Authenticate", `Basic realm="fakekafka schema registry"`)
		return store.Errorf(http.StatusUnauthorized, "Unauthorized")
	}
	return nil
}
