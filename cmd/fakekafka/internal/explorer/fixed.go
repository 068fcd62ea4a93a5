package explorer

import (
	"crypto/rand"
	"errors"
	"net"
	"sync"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core"
)

// markVariable identifies a child and its descendants, including those that leave its process group.
const markVariable = "FAKEKAFKA_PROCESS"

// fixedAddresses decides who is behind each connection to an address that all children know. A nil
// value stands for a search without such addresses.
type fixedAddresses struct {
	s *shared

	mu       sync.Mutex
	children map[string]*fakekafka.Process // the running ones by mark; nil for a shell command
}

func newFixedAddresses(s *shared) *fixedAddresses {
	return &fixedAddresses{s: s, children: map[string]*fakekafka.Process{}}
}

func (f *fixedAddresses) option() fakekafka.Option {
	return core.Set(func(o *core.Options) { o.Broker.ShareListeners(f.identify, f.bindFailed) })
}

// admit lets a new child connect until leave is called, and adds its mark to its environment. p is nil
// for a shell command.
func (f *fixedAddresses) admit(p *fakekafka.Process, env *[]string) (leave func()) {
	if f == nil {
		return func() {}
	}
	mark := rand.Text()
	*env = append(*env, markVariable+"="+mark)
	f.mu.Lock()
	defer f.mu.Unlock()
	f.children[mark] = p
	return func() {
		f.mu.Lock()
		defer f.mu.Unlock()
		delete(f.children, mark)
	}
}

// identify returns the incarnation that opened a connection, or nil for a shell command. It refuses
// what is left of a child that has ended.
func (f *fixedAddresses) identify(c net.Conn) (handle any, ok bool) {
	mark, closed := markOfPeer(c)
	if closed {
		return nil, false
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	shell, workers := false, []*fakekafka.Process(nil)
	for own, p := range f.children {
		switch {
		case mark != "" && mark != own: // without a mark, any running child may be the peer
		case p == nil:
			shell = true
		case p.Context().Err() == nil:
			workers = append(workers, p)
		}
	}
	switch len(workers) {
	case 0:
		return nil, shell
	case 1:
		return workers[0], true
	}
	f.s.abort(abortError{errors.New("cannot tell which of several workers has connected to the fixed address " + c.LocalAddr().String() +
		"; run one worker, without -instances and the fault second-instance, or let the workers read their addresses from the environment")})
	return nil, false
}

// bindFailed ends the search if another program has taken a port. After the first run, it blocks
// until the search has abandoned the run, which would otherwise fail and count as a finding.
func (f *fixedAddresses) bindFailed(err error) {
	f.s.abort(abortError{err})
	if f.s.learned.Load() {
		<-f.s.closing
	}
}

// shellAddrs returns a function for the broker addresses at which a shell command is never taken for a worker.
func (f *fixedAddresses) shellAddrs(k *fakekafka.Cluster) (func() []string, error) {
	if f == nil {
		return k.Addrs, nil
	}
	l, err := core.Of(k).Embedded().Servers.AddListener(nil)
	if err != nil {
		return nil, err
	}
	return l.Addrs, nil
}
