package core

import (
	"context"
	"fmt"
	"time"

	"github.com/fakekafka/fakekafka/internal/broker"
	"github.com/fakekafka/fakekafka/internal/broker/authz"
	"github.com/fakekafka/fakekafka/internal/core/backend"
	"github.com/fakekafka/fakekafka/internal/kafka/partitioner"
	"github.com/fakekafka/fakekafka/internal/run/bubble"
	"github.com/fakekafka/fakekafka/internal/run/memnet"
)

// Options is the result of applying the options of a cluster or a scope.
type Options struct {
	Broker    broker.Options
	Connect   backend.Connector // nil: the embedded broker
	Search    Run               // nil outside a search
	Harness   *Harness          // nil outside package servicetest
	NoLeaks   bool
	Placement partitioner.Partitioner
	Memory    *memnet.Network // nil: TCP
	WaitLimit time.Duration

	OnError      ErrorPolicy
	EmbeddedOnly string // the name of the first option that a real cluster does not support

	WaitLimitSet bool // WaitLimit was given
	FetchWaitSet bool // MaxFetchWait was given
	OwnListeners bool // ListenFunc was given
}

// ErrorPolicy says what follows the error of a process.
type ErrorPolicy int

// The values of ErrorPolicy.
const (
	FailIfInTest ErrorPolicy = iota // Fail, but Restart in a cluster that has no test
	Fail                            // the test fails, and the process stays down
	Restart
)

// Target is what an option receives. It hides the fields of Options from users.
type Target struct{ options *Options }

// Option returns a fakekafka.Option that calls apply.
func Option(apply func(*Options) error) func(*Target) error {
	return func(t *Target) error { return apply(t.options) }
}

// Set is Option for a change that cannot fail.
func Set(apply func(*Options)) func(*Target) error {
	return func(t *Target) error {
		apply(t.options)
		return nil
	}
}

// Apply applies one option to o.
func Apply(option func(*Target) error, o *Options) error { return option(&Target{o}) }

// DefaultWaitLimit is the default of fakekafka.WaitLimit.
const DefaultWaitLimit = 10 * time.Second

// nowhere is the address of brokers that have no socket. The name is reserved and never resolves, so
// a client without the dialer cannot reach another broker.
const nowhere = "fakekafka.invalid:0"

// Collect applies the options and checks their combination.
func Collect[O ~func(*Target) error](opts []O) (*Options, error) {
	o := &Options{Broker: broker.Options{Config: map[string]string{}}, WaitLimit: DefaultWaitLimit}
	for i, opt := range opts {
		if opt == nil {
			return nil, fmt.Errorf("fakekafka: option %d is nil", i+1)
		}
		if err := Apply(opt, o); err != nil {
			return nil, fmt.Errorf("fakekafka: %w", err)
		}
	}
	if err := o.shadowed(); err != nil {
		return nil, fmt.Errorf("fakekafka: %w", err)
	}
	if err := o.checkOldestVersions(); err != nil {
		return nil, fmt.Errorf("fakekafka: %w", err)
	}
	if o.Memory != nil {
		if err := o.checkInMemory(); err != nil {
			return nil, fmt.Errorf("fakekafka: %w", err)
		}
		if o.Broker.Listen != "" {
			return nil, fmt.Errorf("fakekafka: Listen(%q) and InMemoryNetwork: these options cannot be combined", o.Broker.Listen)
		}
		o.Broker.Listen, o.Broker.ListenAll = nowhere, true
	}
	o.defaultFetchWait()
	return o, nil
}

// defaultFetchWait applies the default of MaxFetchWait, which depends on other options.
func (o *Options) defaultFetchWait() {
	if !o.FetchWaitSet && !o.Broker.KafkaTimings && !bubble.Active() {
		o.Broker.UseDefaultFetchCap()
	}
}

// Authorizer enables the authorizer and returns its options.
func (o *Options) Authorizer() *authz.Options {
	if o.Broker.ACLs == nil {
		o.Broker.ACLs = &authz.Options{}
	}
	return o.Broker.ACLs
}

// ReactionLimit is how long waits allow for something that an application may or may not do. It
// leaves a wait time to pass afterwards.
func (o *Options) ReactionLimit() time.Duration { return o.WaitLimit / 2 }

// Limit returns the context of a wait. In a search, the time spent in a fault does not count.
func (o *Options) Limit(d time.Duration) (context.Context, context.CancelFunc) {
	if o.Search != nil {
		return o.Search.Limit(d)
	}
	return context.WithTimeout(context.Background(), d)
}
