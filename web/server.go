// Package web serves a cluster's HTTP API and web page, and saves rebalance charts as HTML files.
//
// The fakekafka command runs this server. A Go program can run it with [Listen], and a test can
// keep the chart of a failed run with [SaveChartOnFailure]. Programs that do not import this
// package do not link it.
//
// The server describes its API at /openapi.yaml. See also docs/reference/http-api.md and docs/web-page.md.
package web

import (
	"crypto/rand"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/page"
	"github.com/fakekafka/fakekafka/internal/run/ports"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
	"github.com/fakekafka/fakekafka/web/internal/api"
	"github.com/fakekafka/fakekafka/web/internal/guard"
)

// Option configures [Listen] or [NewHandler].
type Option func(*options)

type options struct{ token string }

// Token makes the API require the header "Authorization: Bearer TOKEN". An empty token has no effect.
//
//go:noinline
func Token(token string) Option { return func(o *options) { o.token = token } }

func collect(opts []Option) (o options) {
	for _, opt := range opts {
		opt(&o)
	}
	return o
}

// NewHandler returns a handler for the API and the page, for use in a server of your own. Without
// a [Token] it accepts only requests from loopback, and it returns an error if the cluster requires
// authentication.
//
// If the cluster belongs to a test, an operation that the cluster rejects also fails that test, as
// the equivalent Go call does.
func NewHandler(k *fakekafka.Cluster, opts ...Option) (http.Handler, error) {
	o := collect(opts)
	switch {
	case o.token == "" && k.RequiresAuthentication():
		return nil, errors.New("web: the cluster requires authentication, so the HTTP API needs the option Token")
	case strings.ContainsFunc(o.token, func(r rune) bool { return r <= ' ' || r > '~' }):
		return nil, textfmt.Malformed(errors.New("web: the token must consist of printable ASCII characters without spaces"))
	}
	g := guard.Guard{Token: o.token}
	endpoints, health := api.New(k)
	mux := http.NewServeMux()
	mux.Handle("GET /{$}", g.Public(http.HandlerFunc(page.Serve)))
	mux.Handle("GET /assets/", g.Public(http.HandlerFunc(page.Serve)))
	mux.Handle("GET /healthz", g.Public(health))
	mux.Handle("GET /openapi.yaml", g.Public(http.HandlerFunc(api.OpenAPI)))
	mux.Handle("/", g.Private(endpoints))
	return withCleanPaths(mux), nil
}

// withCleanPaths serves a path such as /api/v1//topics, which a ServeMux would redirect. A client that
// does not follow redirects would take that response for a passed assertion.
func withCleanPaths(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		cleaned := *r
		cleaned.URL = r.URL.JoinPath()
		next.ServeHTTP(w, &cleaned)
	})
}

// Server is a running HTTP server.
type Server struct {
	http       *http.Server
	url, token string
	stopped    chan struct{}
}

// Listen serves the handler of [NewHandler] on a TCP address such as "127.0.0.1:0", until Close.
// If the address is not loopback or the cluster requires authentication, and no [Token] is given,
// Listen generates one.
func Listen(k *fakekafka.Cluster, addr string, opts ...Option) (*Server, error) {
	listener, err := ports.Listen(addr)
	if err != nil {
		return nil, fmt.Errorf("web: %w", err)
	}
	bound := listener.Addr().(*net.TCPAddr)
	token := collect(opts).token
	if token == "" && (!bound.IP.IsLoopback() || k.RequiresAuthentication()) {
		token = rand.Text()
	}
	handler, err := NewHandler(k, Token(token))
	if err != nil {
		_ = listener.Close()
		return nil, err
	}
	host := bound.IP.String()
	if bound.IP.IsUnspecified() {
		host = "localhost"
	}
	s := &Server{
		http:    &http.Server{Handler: handler, ReadHeaderTimeout: 10 * time.Second, ReadTimeout: time.Minute},
		url:     "http://" + net.JoinHostPort(host, strconv.Itoa(bound.Port)),
		token:   token,
		stopped: make(chan struct{}),
	}
	go func() {
		defer close(s.stopped)
		_ = s.http.Serve(listener)
	}()
	return s, nil
}

// URL returns the base URL, such as "http://127.0.0.1:9780".
func (s *Server) URL() string { return s.url }

// Token returns the token that the API requires, or "" if it requires none.
func (s *Server) Token() string { return s.token }

// PageURL returns the URL to open in a browser. It includes the token, if there is one.
func (s *Server) PageURL() string {
	if s.token == "" {
		return s.url
	}
	return s.url + "/#token=" + url.QueryEscape(s.token)
}

// Close stops the server and closes its connections. It does not close the cluster.
func (s *Server) Close() {
	_ = s.http.Close()
	<-s.stopped
}
