package kgotest

import (
	"context"
	"crypto/tls"
	"net"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/fakekafka"
)

type dialFunc = func(ctx context.Context, network, addr string) (net.Conn, error)

// dialOpts returns the options for the network and TLS.
func dialOpts(c fakekafka.ClientConfig) []kgo.Opt {
	dial := c.Dial
	// A later kgo.Dialer can replace a dialer, but franz-go rejects it beside DialTLSConfig. On a real
	// cluster, the application may need DialTLSConfig.
	if dial == nil && c.ShortTimers && !c.Real {
		dial = (&net.Dialer{Timeout: 10 * time.Second}).DialContext
	}
	switch {
	case dial != nil && c.TLS != nil:
		return []kgo.Opt{kgo.Dialer(withTLS(dial, c.TLS))}
	case dial != nil:
		return []kgo.Opt{kgo.Dialer(dial)}
	case c.TLS != nil:
		return []kgo.Opt{kgo.DialTLSConfig(c.TLS)}
	}
	return nil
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
