package dataplane

import (
	"github.com/fakekafka/fakekafka/internal/broker/metadata"
)

// KIP-951: a response to a client that asked the wrong broker says who leads now, and how to get there.

// hintedNodes collects the brokers that hints name, each once.
type hintedNodes []*metadata.Broker

func (h *hintedNodes) add(m *metadata.Snapshot, id int32) {
	n := m.Broker(id)
	if n == nil || !n.Alive {
		return
	}
	for _, have := range *h {
		if have.ID == id {
			return
		}
	}
	*h = append(*h, n)
}
