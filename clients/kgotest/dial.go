package kgotest

import (
	"context"
	"crypto/tls"
	"net"
	"reflect"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
)

type dialFunc = func(ctx context.Context, network, addr string) (net.Conn, error)

// dialOpts returns the options for the network and TLS.
func dialOpts(c fakekafka.ClientConfig) []kgo.Opt {
	var opts []kgo.Opt
	dial := c.Dial
	if c.ShortTimers && !c.Real { // on a real cluster, the application may need DialTLSConfig
		if dial == nil {
			dial = (&net.Dialer{Timeout: 10 * time.Second}).DialContext
		}
		if !atLeast1225() { // later releases retry a heartbeat that cannot connect
			m := &memberDialer{next: dial, clients: map[any]*kgo.Client{}, downSince: map[string]time.Time{}}
			dial, opts = m.dial, append(opts, kgo.WithHooks(m))
		}
	}
	switch {
	case dial != nil && c.TLS != nil: // franz-go rejects a dialer together with a TLS configuration
		return append(opts, kgo.Dialer(withTLS(dial, c.TLS)))
	case dial != nil:
		return append(opts, kgo.Dialer(dial))
	case c.TLS != nil:
		return append(opts, kgo.DialTLSConfig(c.TLS))
	}
	return opts
}

func withTLS(dial dialFunc, config *tls.Config) dialFunc {
	return func(ctx context.Context, network, addr string) (net.Conn, error) {
		nc, err := dial(ctx, network, addr)
		if err != nil {
			return nil, err
		}
		own := config.Clone()
		if own.ServerName == "" {
			own.ServerName, _, _ = net.SplitHostPort(addr)
		}
		ctx, cancel := context.WithTimeout(ctx, 10*time.Second) // franz-go's dial timeout
		defer cancel()
		tc := tls.Client(nc, own)
		if err := tc.HandshakeContext(ctx); err != nil {
			nc.Close()
			return nil, err
		}
		return tc, nil
	}
}

// outageGrace ends between franz-go's retries at about 1.75 s and 3.75 s, whatever their jitter. The
// last attempt is therefore the first one after the default heartbeat interval of 3 s.
const outageGrace = 2500 * time.Millisecond

// memberDialer lets a group member survive an outage that would have passed between two heartbeats
// at the default interval. franz-go ends the session if a heartbeat cannot connect, so during that
// time the dialer reports failures as temporary, and franz-go retries. The dials of joins, of a producer
// and of the application's own requests still fail at once. From 1.21 a commit survives, because franz-go
// then looks up the coordinator, and shares that lookup with the heartbeat.
type memberDialer struct {
	next   dialFunc
	member atomic.Bool

	mu        sync.Mutex           // a sync.Map would double the time to compile this package
	clients   map[any]*kgo.Client  // those that have these options, by their context
	downSince map[string]time.Time // by address
}

func (m *memberDialer) OnNewClient(cl *kgo.Client) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.clients[cl.Context()] = cl
}

// servesSession reports whether ctx derives from the context of a client's group, as that of a heartbeat
// does, or is that of a coordinator lookup. A commit in a callback derives from the client's context.
// Marking a context with a value would take kgo.WithContext, and replace the application's.
func (m *memberDialer) servesSession(ctx context.Context) bool {
	var child reflect.Value
	for v := reflect.ValueOf(ctx); v.Kind() == reflect.Pointer && v.Elem().Kind() == reflect.Struct; {
		if cl := m.clients[v.Interface()]; cl != nil {
			return child.IsValid() && (child.Pointer() == groupContext(cl) || isLookup(child))
		}
		// A derived context embeds its parent.
		parent := v.Elem().FieldByName("Context")
		if parent.Kind() != reflect.Interface || !parent.CanInterface() {
			break
		}
		child, v = v, parent.Elem()
	}
	return false
}

// isLookup reports whether ctx adds the value with which franz-go marks a coordinator lookup.
func isLookup(ctx reflect.Value) bool {
	key := ctx.Elem().FieldByName("key")
	return key.Kind() == reflect.Interface && reflect.Indirect(key.Elem()).String() == "no_shard_retry"
}

// groupContext returns the address of cl.consumer.g.ctx, or zero if the client has no group.
func groupContext(cl *kgo.Client) uintptr {
	v := reflect.ValueOf(cl)
	for _, field := range []string{"consumer", "g", "ctx"} {
		if v = reflect.Indirect(v); v.Kind() != reflect.Struct {
			return 0
		}
		v = v.FieldByName(field)
	}
	if v.Kind() != reflect.Interface || v.Elem().Kind() != reflect.Pointer {
		return 0
	}
	return v.Elem().Pointer()
}

func (m *memberDialer) OnBrokerWrite(_ kgo.BrokerMetadata, key int16, _ int, _, _ time.Duration, _ error) {
	if kmsg.Key(key) == kmsg.JoinGroup {
		m.member.Store(true)
	}
}

func (m *memberDialer) dial(ctx context.Context, network, addr string) (net.Conn, error) {
	nc, err := m.next(ctx, network, addr)
	m.mu.Lock()
	defer m.mu.Unlock()
	if err == nil {
		delete(m.downSince, addr)
	} else if m.member.Load() && ctx.Err() == nil {
		if m.downSince[addr].IsZero() {
			m.downSince[addr] = time.Now()
		}
		if m.servesSession(ctx) && time.Since(m.downSince[addr]) < outageGrace {
			err = &net.OpError{Op: "dial", Net: network, Err: temporary(err.Error())}
		}
	}
	return nc, err
}

// temporary does not wrap its cause, because franz-go never retries an *os.SyscallError of a dial.
type temporary string

func (t temporary) Error() string { return string(t) }
func (temporary) Temporary() bool { return true }
