package api

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"strings"
	"sync"
	"unicode"
	"unicode/utf8"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/core"
)

const (
	// maxInstances bounds the names, each of which can have a socket on every broker.
	maxInstances = 256
	// maxInstanceName is in bytes. The name becomes a client ID and a part of member IDs.
	maxInstanceName = 255
)

// An instance is a supervised process whose code runs elsewhere. Here it only holds the addresses.
type instance struct {
	mu                sync.Mutex
	app               *fakekafka.App
	stopping, crashed bool
}

// instanceList holds the instances that were handed out over HTTP. Lock it before an instance.
type instanceList struct {
	mu     sync.Mutex
	byName map[string]*instance
}

func (s *server) link(in *instance) core.Link { return s.core.Link(in.app.Process()) }

// startInstance returns the addresses of an instance. It starts one that is new, stopped or crashed.
func (s *server) startInstance(r *http.Request) (any, error) {
	name := r.PathValue("instance")
	if err := cmp.Or(checkInstanceName(name), noBody(r), conflict(s.checkReachable(r))); err != nil {
		return nil, err
	}
	s.resetter.sockets.RLock()
	defer s.resetter.sockets.RUnlock()
	in, err := s.addInstance(name)
	if err != nil {
		return nil, conflict(err)
	}
	in.mu.Lock()
	defer in.mu.Unlock()
	switch {
	case in.crashed:
		if err := in.app.Restart(); err != nil {
			return nil, conflict(err)
		}
		in.crashed = false
	case !in.stopping:
		s.link(in).StartAgain()
	}
	addrs := in.app.Process().Addrs()
	return object{"name": name, "bootstrap": strings.Join(addrs, ",")}, nil
}

func checkInstanceName(name string) error {
	if len(name) > maxInstanceName || !utf8.ValidString(name) || strings.ContainsFunc(name, unicode.IsControl) {
		return fmt.Errorf("the name of an instance is UTF-8 text of at most %d bytes, without control characters", maxInstanceName)
	}
	return nil
}

// checkReachable returns an error if the sender of a request could not connect to an instance's
// address, which no port mapping or advertised host covers.
func (s *server) checkReachable(r *http.Request) error {
	if s.k.InMemory() {
		return errors.New("an instance needs a TCP address, but the cluster has an in-memory network")
	}
	host := s.core.Embedded().Servers.AddedHost()
	peer, err := netip.ParseAddrPort(r.RemoteAddr)
	local, _ := r.Context().Value(http.LocalAddrContextKey).(*net.TCPAddr)
	sameHost := err != nil || peer.Addr().IsLoopback() || (local != nil && local.IP.Equal(peer.Addr().AsSlice()))
	if loopback := host == "localhost" || net.ParseIP(host).IsLoopback(); sameHost || !loopback {
		return nil
	}
	return fmt.Errorf("an instance listens on a free port of %s, which %s cannot reach; "+
		"run fakekafka on the test's host and outside a container, or bind its first listener to an address that the test can reach",
		host, peer.Addr())
}

// addInstance returns the instance with a name, which it adds if needed.
func (s *server) addInstance(name string) (*instance, error) {
	list := &s.instances
	list.mu.Lock()
	defer list.mu.Unlock()
	if in := list.byName[name]; in != nil {
		return in, nil
	}
	if len(list.byName) == maxInstances {
		return nil, fmt.Errorf("there are %d instances already; use one of their names again, or reset the broker", maxInstances)
	}
	app := s.k.Go(name, func(ctx context.Context, _ *fakekafka.Process) error {
		<-ctx.Done()
		return nil
	})
	if app.Process() == nil {
		return nil, fmt.Errorf("cannot start instance %q: %w", name, app.Err())
	}
	if list.byName == nil {
		list.byName = map[string]*instance{}
	}
	list.byName[name] = &instance{app: app}
	return list.byName[name], nil
}

// onInstance returns an endpoint that calls act with the locked instance in the request's path.
func (s *server) onInstance(act func(*instance) error) endpoint {
	return func(r *http.Request) (any, error) {
		if err := noBody(r); err != nil {
			return nil, err
		}
		name := r.PathValue("instance")
		s.instances.mu.Lock()
		in := s.instances.byName[name]
		s.instances.mu.Unlock()
		if in == nil {
			return nil, notFound(fmt.Errorf("there is no instance %.255q; ask for its address first, and again after a reset", name))
		}
		in.mu.Lock()
		defer in.mu.Unlock()
		return nil, act(in)
	}
}

// beginStop accepts a crashed instance, because a test still has to close its clients.
func (s *server) beginStop(in *instance) error {
	if !in.stopping && !in.crashed {
		in.stopping = true
		s.link(in).BeginStop()
	}
	return nil
}

func (s *server) endStop(in *instance) error {
	if in.stopping {
		in.stopping = false
		s.link(in).Stopped()
	}
	return nil
}

func (s *server) crashInstance(in *instance) error {
	in.stopping, in.crashed = false, true
	s.link(in).KeepPorts()
	in.app.Crash()
	return nil
}

// ineffectiveCrashes describes the crashed instances whose clients seem to use the cluster's address.
func (s *server) ineffectiveCrashes() (lines []string) {
	for _, b := range s.core.Embedded().Processes.Bypasses() {
		if b.FailsTest && b.Scope == s.core.Prefix {
			lines = append(lines, b.Message)
		}
	}
	return lines
}

// endStops ends the stops of all instances.
func (s *server) endStops() {
	s.instances.mu.Lock()
	defer s.instances.mu.Unlock()
	for _, name := range sorted.Keys(s.instances.byName) {
		in := s.instances.byName[name]
		in.mu.Lock()
		_ = s.endStop(in) // it cannot fail
		in.mu.Unlock()
	}
}
