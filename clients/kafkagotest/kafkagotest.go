// Package kafkagotest connects kafka-go's readers and writers to fakekafka:
//
//	kafkagotest.ConfigureReader(k, "worker-1", &readerConfig)
//	kafkagotest.ConfigureWriter(k, "worker-1", writer)
//
// It is a separate module, so that fakekafka itself needs no Kafka client.
//
// Importing it makes kafka-go create a zstd decoder for each batch. Its pooled decoders would be
// shared between synctest bubbles, which is a fatal error.
package kafkagotest

import (
	"context"
	"net"
	"time"
)

type dialFunc = func(ctx context.Context, network, addr string) (net.Conn, error)

// shorten lowers a timer for which zero means the library's default.
func shorten(timer *time.Duration, to time.Duration) {
	if *timer == 0 || *timer > to {
		*timer = to
	}
}
