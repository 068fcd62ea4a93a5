package server

import (
	"cmp"
	"fmt"
	"log/slog"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/web"
)

// DefaultPageAddr is the default address of the web page and the HTTP API.
const DefaultPageAddr = "127.0.0.1:9780"

// Page configures the web page and the HTTP API.
type Page struct {
	Addr  string // "" for the default, or "off"
	Token string // "" lets the server decide
}

// start starts the server, and returns nil if there is none. Without -http, a failure is only a
// warning: the broker is useful without the page.
func (p Page) start(k *fakekafka.Cluster, log *slog.Logger) (*web.Server, error) {
	if p.Addr == "off" {
		return nil, nil
	}
	s, err := web.Listen(k, cmp.Or(p.Addr, DefaultPageAddr), web.Token(p.Token))
	if err == nil {
		return s, nil
	}
	if p.Addr != "" {
		return nil, fmt.Errorf("-http %s: %w", p.Addr, err)
	}
	if s, err = web.Listen(k, "127.0.0.1:0", web.Token(p.Token)); err != nil {
		log.Warn("running without the web page: " + err.Error())
	}
	return s, nil
}

// PageURL returns the URL to print. It includes a generated token, but not the user's own.
func (s *Server) PageURL() string {
	if s.Page.Token != "" {
		return s.Web.URL()
	}
	return s.Web.PageURL()
}
