package quickstart

import (
	"context"

	"github.com/twmb/franz-go/pkg/kgo"
)

// Work is like [WorkWith], but takes only a broker's address.
//
// Deprecated: Call [Run] with KAFKA_BROKERS set.
func Work(ctx context.Context, bootstrap string) error {
	return WorkWith(ctx, kgo.SeedBrokers(bootstrap))
}

// WorkWith calls [Run] with an empty environment. The options must name the brokers.
func WorkWith(ctx context.Context, connection ...kgo.Opt) error {
	return Run(ctx, func(string) string { return "" }, connection...)
}
