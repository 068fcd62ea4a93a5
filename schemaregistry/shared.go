package schemaregistry

import (
	"context"
	"net"
	"net/http"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// processKey is the context key of the process that opened a connection.
type processKey struct{}

// listen starts to serve and returns the registry's URL. If supervised processes share the cluster's
// configured addresses, they share the registry's too, and the URL has another port.
func (r *Registry) listen() (string, error) {
	sharing := r.host.Options.Broker.Sharing
	if sharing == nil {
		return r.serve(r.closed, r.options.address, from(nil))
	}
	_, err := r.serve(r.closed, r.options.address, func(c net.Conn) *fakekafka.Process {
		handle, ok := sharing.Identify(c)
		p, _ := handle.(*fakekafka.Process)
		if !ok {
			c.Close()
		} else if p != nil {
			context.AfterFunc(p.Context(), func() { c.Close() })
		}
		return p
	})
	if err != nil {
		return "", err
	}
	return r.serve(r.closed, freePort, from(nil))
}

// from attributes all connections to p, which may be nil.
func from(p *fakekafka.Process) func(net.Conn) *fakekafka.Process {
	return func(net.Conn) *fakekafka.Process { return p }
}

// sender returns the process that sent a request, or nil.
func sender(req *http.Request) *fakekafka.Process {
	p, _ := req.Context().Value(processKey{}).(*fakekafka.Process)
	return p
}
