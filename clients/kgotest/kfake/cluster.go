// Package kfake offers the API of github.com/twmb/franz-go/pkg/kfake on top of fakekafka. A project
// that uses kfake changes its import line, and can then call [Cluster.Fakekafka] for assertions and
// faults that kfake lacks.
//
// The defaults are kfake's: three brokers with node IDs from 0, ten partitions per topic, and no
// auto-creation. So are the timings: an empty fetch waits as long as the client asks, and KIP-848
// members heartbeat every 5 s. The brokers otherwise behave as Apache Kafka does, which is sometimes
// stricter. docs/migrating.md lists the differences and the few calls that are not supported.
package kfake

import (
	"errors"
	"fmt"
	"sync"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// Cluster is a set of running brokers.
type Cluster struct {
	k   *fakekafka.Cluster
	cfg *config

	closed    chan struct{}
	closeOnce sync.Once

	// membership is held while a node is added or removed. A channel, unlike a mutex, lets the time
	// of a synctest bubble pass.
	membership chan struct{}
	controls   controls
	withheld   withheld
}

// NewCluster starts a cluster. The caller must close it.
func NewCluster(opts ...Opt) (*Cluster, error) {
	cfg, err := newConfig(opts)
	if err != nil {
		return nil, err
	}
	translated, err := cfg.translate()
	if err != nil {
		return nil, err
	}
	k, err := fakekafka.New(translated...)
	if err != nil {
		return nil, err
	}
	c := &Cluster{k: k, cfg: cfg, closed: make(chan struct{}), membership: make(chan struct{}, 1)}
	c.controls.turn = make(chan struct{}, 1)
	c.hurryFirstShareAssignment()
	return c, nil
}

// MustCluster calls [NewCluster] and panics if that fails.
func MustCluster(opts ...Opt) *Cluster {
	c, err := NewCluster(opts...)
	if err != nil {
		panic(err)
	}
	return c
}

// Fakekafka returns the underlying cluster. It is the only name here that kfake lacks.
//
// The cluster comes from [fakekafka.New]. Its assertions fail the test that they are given, but you
// have to check the errors of calls such as FastForward and Evict.
func (c *Cluster) Fakekafka() *fakekafka.Cluster { return c.k }

// ListenAddrs returns the HOST:PORT of each broker, in order of node ID.
func (c *Cluster) ListenAddrs() []string { return c.k.Addrs() }

// Close stops the brokers and wakes the control functions that are in [Cluster.SleepControl]. It
// does not wait for control functions.
func (c *Cluster) Close() {
	c.closeOnce.Do(func() { close(c.closed) })
	c.k.Close()
}

var errClosed = errors.New("kfake: the cluster is closed")

func (c *Cluster) isClosed() bool {
	select {
	case <-c.closed:
		return true
	default:
		return false
	}
}

// unsupported returns the error for a part of kfake's API that this package lacks.
func unsupported(what, instead string) error {
	return fmt.Errorf("kfake: %s: %w in fakekafka; %s", what, errors.ErrUnsupported, instead)
}
