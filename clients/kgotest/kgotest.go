// Package kgotest connects franz-go clients to fakekafka:
//
//	cl, err := kgo.NewClient(append(kgotest.Opts(k, "worker-1"), appOptions...)...)
//
// It is a separate module, so that fakekafka itself needs no Kafka client.
package kgotest

import (
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl"
	"github.com/twmb/franz-go/pkg/sasl/oauth"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	"github.com/twmb/franz-go/pkg/sasl/scram"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// Opts returns the options that connect a client to a cluster, a scope or a process: addresses,
// dialer, client ID, TLS, SASL and short timers. Options that follow them take precedence, except
// that franz-go adds SASL mechanisms to earlier ones and rejects DialTLSConfig beside a dialer. For
// a TLS configuration of your own, use kgo.Dialer(k.TLSDialer(config)).
//
// Batching, acks, idempotence, commit mode, offset reset, isolation, balancers and retry counts stay
// the application's. [fakekafka.KeepTimers] keeps its timers too. If the application limits
// RecordRetries, add kgo.MetadataMinAge(5*time.Second), which is the default, or they are used up sooner.
func Opts(target fakekafka.Target, clientID string, opts ...fakekafka.ClientOption) []kgo.Opt {
	c := target.ClientConfig(clientID, opts...)
	all := []kgo.Opt{kgo.SeedBrokers(c.Addrs...), kgo.ClientID(c.ClientID)}
	all = append(all, dialOpts(c)...)
	if p, ok := target.(*fakekafka.Process); ok {
		all = append(all, kgo.WithContext(p.Context())) // after a crash, Close returns at once
		if c.InBubble {
			all = append(all, kgo.WithHooks(crashAborter{p.Context()}))
		}
	}
	if m := mechanism(c); m != nil {
		all = append(all, kgo.SASL(m))
	}
	if c.Polled != nil {
		all = append(all, kgo.WithHooks(&pollReporter{report: c.Polled}))
	}
	if c.ShortTimers {
		all = append(all, shortTimers(c)...)
	}
	if c.InBubble {
		all = append(all, kgo.WithHooks(zstdReplacer{}))
	}
	return all[:len(all):len(all)] // callers append to the result, perhaps more than once
}

// shortTimers leaves the retry backoff alone, because it would use up RequestRetries sooner.
func shortTimers(c fakekafka.ClientConfig) []kgo.Opt {
	tick := 10 * time.Millisecond // the least that franz-go accepts for most timers
	if c.InBubble {
		tick = 500 * time.Millisecond // well within WaitLimit, and cheap during a long sleep
	}
	opts := []kgo.Opt{
		kgo.HeartbeatInterval(tick),
		kgo.MetadataMinAge(tick),
		kgo.WithHooks(&topicPacer{minAge: tick}),
		kgo.FetchMaxWait(tick),
	}
	// An automatic commit during a rebalance waits for a mutex, which stops a bubble's clock.
	if !c.InBubble {
		opts = append(opts, kgo.AutoCommitInterval(100*time.Millisecond))
	}
	return opts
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
