package main

import (
	"flag"
	"sync"
	"testing"
	"testing/synctest"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/clients/kgotest"
	"github.com/fakekafka/fakekafka/fakekafka"
)

// mode is how the clients of a scenario are configured.
type mode string

const (
	defaults mode = "defaults" // the library's own timers
	adapter  mode = "adapter"  // the adapter's settings, over TCP
	bubble   mode = "bubble"   // the adapter's settings, in virtual time
)

// wiring connects a client to a broker.
type wiring struct {
	addr   string
	target fakekafka.Target // nil at the client's defaults
}

func (w wiring) franzOpts(clientID string) []kgo.Opt {
	if w.target == nil {
		return []kgo.Opt{kgo.SeedBrokers(w.addr)}
	}
	return kgotest.Opts(w.target, clientID)
}

// otherBroker makes the adapters apply the same client settings for a broker that is not fakekafka.
type otherBroker fakekafka.ClientConfig

func (o otherBroker) ClientConfig(clientID string, _ ...fakekafka.ClientOption) fakekafka.ClientConfig {
	o.ClientID = clientID
	return fakekafka.ClientConfig(o)
}

// wire returns the wiring for a broker, and a function to call after the broker has closed.
func wire(b Broker, m mode) (w wiring, closed func()) {
	w.addr = b.Addr()
	if m == defaults {
		return w, func() {}
	}
	if own, ok := b.(fakekafkaBroker); ok {
		w.target = own.c
		return w, func() {}
	}
	onClose := make(chan func(), 100)
	other := otherBroker{Addrs: []string{w.addr}, ShortTimers: true, InBubble: m == bubble, OnClose: func(fn func()) { onClose <- fn }}
	if k, ok := b.(*kfakeBroker); ok && k.network != nil {
		other.Dial = k.network.DialContext
	}
	w.target = other
	return w, func() {
		for len(onClose) > 0 {
			(<-onClose)()
		}
	}
}

// bubbles feeds a test that never ends, because synctest needs a *testing.T.
var bubbles = sync.OnceValue(func() chan func(*testing.T) {
	work := make(chan func(*testing.T))
	testing.Init()
	fatal(flag.CommandLine.Parse(nil))
	go testing.Main(func(_, _ string) (bool, error) { return true, nil }, []testing.InternalTest{{Name: "bubbles", F: func(t *testing.T) {
		for fn := range work {
			fn(t)
		}
	}}}, nil, nil)
	return work
})

func inBubble(fn func() error) (err error) {
	done := make(chan struct{})
	bubbles() <- func(t *testing.T) {
		defer close(done)
		synctest.Test(t, func(*testing.T) { err = fn() })
	}
	<-done
	return err
}
