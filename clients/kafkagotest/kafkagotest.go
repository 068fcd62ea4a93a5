// Package kafkagotest connects kafka-go's readers and writers to fakekafka:
//
//	kafkagotest.ConfigureReader(k, "worker-1", &readerConfig)
//	kafkagotest.ConfigureWriter(k, "worker-1", writer)
//
// It is a separate module, so that fakekafka itself needs no Kafka client.
//
// The first call in a synctest bubble makes kafka-go create a zstd decoder for each batch from then
// on. Its pooled decoders would be shared between bubbles, which is a fatal error. No test outside a
// bubble may use zstd in parallel with that call.
package kafkagotest

import (
	"context"
	"net"
	"time"

	"github.com/segmentio/kafka-go"
)

type dialFunc = func(ctx context.Context, network, addr string) (net.Conn, error)

// wrapConns returns a dial function that passes each connection of d through wrap.
func wrapConns(d kafka.Dialer, wrap func(net.Conn) net.Conn) dialFunc {
	dial := d.DialFunc
	if dial == nil {
		dial = (&net.Dialer{LocalAddr: d.LocalAddr, FallbackDelay: d.FallbackDelay, KeepAlive: d.KeepAlive}).DialContext
	}
	return func(ctx context.Context, network, addr string) (net.Conn, error) {
		nc, err := dial(ctx, network, addr)
		if err != nil {
			return nil, err
		}
		return wrap(nc), nil
	}
}

// shorten lowers a timer for which zero means the library's default.
func shorten(timer *time.Duration, to time.Duration) {
	if *timer == 0 || *timer > to {
		*timer = to
	}
}
