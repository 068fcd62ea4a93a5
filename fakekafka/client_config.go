package fakekafka

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"

	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
	"github.com/fakekafka/fakekafka/internal/evidence/ledger"
	"github.com/fakekafka/fakekafka/internal/run/bubble"
	"github.com/fakekafka/fakekafka/internal/security/authn"
)

// Target is what a client connects to: a [*Cluster], a scope or a [*Process]. The adapters in the
// modules kgotest, saramatest and kafkagotest accept it. See docs/clients.md.
type Target interface {
	ClientConfig(clientID string, opts ...ClientOption) ClientConfig
}

// ClientConfig holds the settings with which one client connects. An adapter applies it to a Go
// client. [ClientConfig.Librdkafka] and [ClientConfig.Java] return it as properties.
type ClientConfig struct {
	Addrs    []string
	ClientID string
	// Dial opens a connection, without TLS. It is nil if the client's own TCP dialer works.
	Dial func(ctx context.Context, network, addr string) (net.Conn, error)
	// TLS is nil if the listener does not use TLS.
	TLS *tls.Config
	// Mechanism is PLAIN, SCRAM-SHA-256, SCRAM-SHA-512 or OAUTHBEARER, or empty without SASL.
	Mechanism string
	// User and Password are the SASL credentials. With OAUTHBEARER, Password is the bearer token.
	User, Password string
	// KeepSASL means that the application's own SASL settings apply, because fakekafka does not know
	// the credentials: those of a real cluster, or a token that an [OAuthValidator] accepts.
	KeepSASL bool
	// Real is [Cluster.IsReal]. The application's own TLS settings apply there.
	Real bool
	// ShortTimers asks for short heartbeat intervals, commit intervals and fetch waits. It does not
	// apply to a producer's batching.
	ShortTimers bool
	// InBubble means that the client runs in a testing/synctest bubble. Waiting is free there, and
	// frequent timers only cost CPU time.
	InBubble bool
	// OnClose registers a function that runs once, after the cluster has closed. Adapters use it to
	// leave a bubble in a clean state.
	OnClose func(func())
	// Polled reports that the client has passed a record to the application, as evidence for
	// [Group.Skipped]. It takes the names that the client uses, and is safe for concurrent use. It
	// is nil on a real cluster.
	Polled func(group, topic string, partition int32, offset int64)

	k       *Cluster
	process string // its name, or "" for a client outside a supervised process
	caPEM   string
}

// ClientOption is an option of [Cluster.ClientConfig] and of the client adapters.
type ClientOption func(*clientOptions)

type clientOptions struct {
	user       string
	named      bool
	keepTimers bool
}

// AsUser selects the SASL user. It is required if the cluster has several. With mutual TLS and no
// SASL, name is the certificate's subject, as in [Cluster.ClientTLSFor].
//
//go:noinline
func AsUser(name string) ClientOption {
	return func(o *clientOptions) { o.user, o.named = name, true }
}

// KeepTimers leaves the client's timers as the application or the library sets them. Pass it if a rule
// delays librdkafka's automatic commits, or to check Java's under KIP-848 with [Group.RequireHandled].
//
//go:noinline
func KeepTimers() ClientOption {
	return func(o *clientOptions) { o.keepTimers = true }
}

// ClientConfig returns the settings for a client of the first listener. The client ID is used as
// given, also in a scope. A user with a password gets the listener's first password mechanism, by
// default PLAIN. Any other user gets an unsigned JWT, if the listener accepts those.
//
// An invalid call fails the test, or is logged under [New]. The result's Dial then returns the
// error.
func (k *Cluster) ClientConfig(clientID string, opts ...ClientOption) ClientConfig {
	k.helper.Helper()
	return k.clientConfig(ClientConfig{Addrs: k.Addrs(), ClientID: clientID, Dial: k.DialContext}, opts)
}

// ClientConfig is [Cluster.ClientConfig] for a client of this incarnation.
func (p *Process) ClientConfig(clientID string, opts ...ClientOption) ClientConfig {
	k := p.app.k
	k.helper.Helper()
	c := k.clientConfig(ClientConfig{Addrs: p.Addrs(), ClientID: clientID, Dial: p.DialContext}, opts)
	c.process = p.app.name
	if c.ShortTimers && k.core.Options.Search != nil {
		k.core.Options.Search.ShortTimers(p)
	}
	if polled := c.Polled; polled != nil {
		c.Polled = func(group, topic string, partition int32, offset int64) {
			if p.Context().Err() == nil { // the goroutines of a crashed incarnation may still run
				polled(group, topic, partition, offset)
			}
		}
	}
	return c
}

func (k *Cluster) clientConfig(c ClientConfig, opts []ClientOption) ClientConfig {
	k.helper.Helper()
	var o clientOptions
	for _, opt := range opts {
		if opt != nil {
			opt(&o)
		}
	}
	c.k = k
	c.InBubble = bubble.Active()
	c.OnClose = func(fn func()) {
		concurrent.Append(k.core.OnClose, &fn)
		if c.InBubble && k.core.Options.Search != nil {
			k.core.Options.Search.Exclusive()
		}
	}
	if !k.InMemory() {
		c.Dial = nil
	}
	if err := cmp.Or(checkClientID(c.ClientID), k.secureClient(&c, o)); err != nil {
		err = k.reportClientError(fmt.Sprintf("ClientConfig(%.100q)", c.ClientID), err)
		c.Dial = func(context.Context, string, string) (net.Conn, error) { return nil, err }
		return c
	}
	c.ShortTimers = !o.keepTimers
	if !k.IsReal() {
		l := k.embeddedNow().Groups.Ledger()
		c.Polled = func(group, topic string, partition int32, offset int64) {
			l.Polled(group, ledger.TopicPartition{Topic: topic, Partition: partition}, offset)
		}
	}
	return c
}

func checkClientID(id string) error {
	if id == "" || len(id) > 1<<15-1 {
		return errors.New("the client ID must have 1 to 32767 bytes")
	}
	return nil
}

// secureClient fills in the TLS and SASL settings.
func (k *Cluster) secureClient(c *ClientConfig, o clientOptions) error {
	if o.named && o.user == "" {
		return errors.New("AsUser: the name is empty")
	}
	if k.IsReal() && !o.named {
		c.Real, c.KeepSASL = true, true
		return nil
	}
	login, err := k.embeddedNow().Security.Realm.Login(k.core.Options.Broker.Security, o.user)
	if errors.Is(err, authn.ErrSeveralUsers) {
		return fmt.Errorf("%w; select one with the option fakekafka.AsUser", err)
	}
	c.TLS, c.caPEM = login.TLS, login.CA
	c.Mechanism = login.Mechanism
	c.User, c.Password = login.User, login.Password
	c.KeepSASL = login.NeedsToken
	return err
}

// runOnClose runs the functions given to ClientConfig.OnClose.
func (k *Cluster) runOnClose() {
	for _, fn := range concurrent.Take(k.core.OnClose) {
		if *fn != nil {
			(*fn)()
		}
	}
}

// reportClientError fails the test. Without one it logs, because the adapters return no error.
func (k *Cluster) reportClientError(call string, err error) error {
	k.helper.Helper()
	err = k.reportError(call, err)
	if k.tb == nil {
		k.logger().Error(err.Error())
	}
	return err
}
