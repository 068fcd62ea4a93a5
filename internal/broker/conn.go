package broker

import (
	"github.com/fakekafka/fakekafka/internal/broker/transport"
)

// call is the request as rules see it, before it is handled.
func newCall(r *transport.Request) *Call {
	return &Call{Key: r.Key, Version: r.Version, Client: r.ClientID, Broker: r.NodeID, Request: r.Body}
}
