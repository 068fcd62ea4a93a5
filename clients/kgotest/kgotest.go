// Package kgotest connects franz-go clients to fakekafka:
//
//	cl, err := kgo.NewClient(append(kgotest.Opts(k, "worker-1"), appOptions...)...)
//
// It is a separate module, so that fakekafka itself needs no Kafka client.
package kgotest

import (
	"context"
	"crypto/tls"
	"net"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl"
	"github.com/twmb/franz-go/pkg/sasl/oauth"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	"github.com/twmb/franz-go/pkg/sasl/scram"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// Opts returns the options that connect a client to a cluster, a scope or a process: addresses,
// dialer, client ID, TLS, SASL and short timers. Options that follow them take precedence.
//
// Acks, idempotence, commit mode, offset reset, isolation, balancers and retry counts stay the
// application's. [fakekafka.KeepTimers] keeps its timers too.
func Opts(target fakekafka.Target, clientID string, opts ...fakekafka.ClientOption) []kgo.Opt {
	c := target.ClientConfig(clientID, opts...)
	all := []kgo.Opt{kgo.SeedBrokers(c.Addrs...), kgo.ClientID(c.ClientID)}
	switch {
	case c.Dial != nil && c.TLS != nil: // franz-go rejects a dialer together with a TLS configuration
		all = append(all, kgo.Dialer(tlsDialer(c)))
	case c.Dial != nil:
		all = append(all, kgo.Dialer(c.Dial))
	case c.TLS != nil:
		all = append(all, kgo.DialTLSConfig(c.TLS))
	}
	if m := mechanism(c); m != nil {
		all = append(all, kgo.SASL(m))
	}
	if c.ShortTimers && !c.InBubble {
		all = append(all,
			kgo.HeartbeatInterval(10*time.Millisecond),
			kgo.MetadataMinAge(10*time.Millisecond),
			kgo.FetchMaxWait(10*time.Millisecond),
			kgo.ProducerLinger(0),
		)
	}
	return all[:len(all):len(all)] // callers append to the result, perhaps more than once
}

func mechanism(c fakekafka.ClientConfig) sasl.Mechanism {
	switch c.Mechanism {
	case "PLAIN":
		return plain.Auth{User: c.User, Pass: c.Password}.AsMechanism()
	case "SCRAM-SHA-256":
		return scram.Auth{User: c.User, Pass: c.Password}.AsSha256Mechanism()
	case "SCRAM-SHA-512":
		return scram.Auth{User: c.User, Pass: c.Password}.AsSha512Mechanism()
	case "OAUTHBEARER":
		return oauth.Auth{Token: c.Password}.AsMechanism()
	}
	return nil
}

func tlsDialer(c fakekafka.ClientConfig) func(ctx context.Context, network, addr string) (net.Conn, error) {
	return func(ctx context.Context, network, addr string) (net.Conn, error) {
		nc, err := c.Dial(ctx, network, addr)
		if err != nil {
			return nil, err
		}
		config := c.TLS.Clone()
		if config.ServerName == "" {
			config.ServerName, _, _ = net.SplitHostPort(addr)
		}
		tc := tls.Client(nc, config)
		if err := tc.HandshakeContext(ctx); err != nil {
			nc.Close()
			return nil, err
		}
		return tc, nil
	}
}
