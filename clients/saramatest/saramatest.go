// Package saramatest connects sarama clients to fakekafka:
//
//	addrs := saramatest.Configure(k, "worker-1", config)
//	group, err := sarama.NewConsumerGroup(addrs, "billing", config)
//
// It is a separate module, so that fakekafka itself needs no Kafka client.
package saramatest

import (
	"context"
	"net"

	"github.com/IBM/sarama"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// Configure points config at a cluster, a scope or a process. It sets the dialer, client ID, TLS,
// SASL and short timers, and returns the addresses to pass to sarama's constructors. Call it after
// the application has filled in config.
//
// Batching, acks, idempotence, commit mode, offset reset, isolation, strategies, and the counts and
// backoffs of limited retries stay the application's. [fakekafka.KeepTimers] keeps all its timers.
// In a synctest bubble, leave Consumer.MaxWaitTime and MetricRegistry as Configure sets them.
func Configure(target fakekafka.Target, clientID string, config *sarama.Config, opts ...fakekafka.ClientOption) (addrs []string) {
	c := target.ClientConfig(clientID, opts...)
	if config == nil {
		return c.Addrs // sarama's constructors accept nil as the default configuration
	}
	config.ClientID = c.ClientID
	if c.Dial != nil {
		config.Net.Proxy.Enable, config.Net.Proxy.Dialer = true, dialer(c.Dial)
	}
	if !c.Real {
		config.Net.TLS.Enable, config.Net.TLS.Config = c.TLS != nil, c.TLS
	}
	if !c.KeepSASL {
		setSASL(config, c)
	}
	if c.ShortTimers {
		shortenTimers(config, c)
	}
	if c.InBubble {
		adaptToBubble(config, target, c)
	}
	return c.Addrs
}

type dialer func(ctx context.Context, network, addr string) (net.Conn, error)

func (d dialer) Dial(network, addr string) (net.Conn, error) {
	return d(context.Background(), network, addr)
}
