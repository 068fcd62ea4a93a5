// Package standin implements testcontainers.Container with a cluster in this process. It never
// contacts Docker. A [Module] describes the container that it stands in for.
package standin

import (
	"crypto/tls"
	"log/slog"
	"net/http"
	"slices"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// Host is the name under which all ports are published.
const Host = "localhost"

// Module describes one kind of container. Its ports are those inside the container.
type Module struct {
	Env        map[string]string // defaults, which options can override
	KafkaPorts []uint16          // one for each listener of the cluster, in their order
	HTTPPorts  []uint16
	Build      func(Setup) (Server, error)
}

func (m Module) ports() []uint16 { return slices.Concat(m.KafkaPorts, m.HTTPPorts) }

// Setup is the result of applying the options.
type Setup struct {
	Image string
	Env   map[string]string
	Log   *slog.Logger

	listen  []string // the addresses for Module.KafkaPorts
	options Options  // from WithFakekafka
}

// Server is what runs in a container.
type Server struct {
	Cluster  *fakekafka.Cluster      // running, with one broker
	Handlers map[uint16]http.Handler // one for each of Module.HTTPPorts
	TLS      *tls.Config             // for the handlers; nil means plain HTTP
	Ready    []string                // the log lines of each start
	Close    func()                  // if set, it runs before the cluster closes
}
