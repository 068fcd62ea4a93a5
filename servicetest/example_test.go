package servicetest_test

import (
	"context"
	"fmt"
	"testing"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/servicetest"
)

// currentTest is the test in which the example runs.
var currentTest *testing.T

// This test checks a service that writes each word of one topic to another in capital letters.
func ExampleRun() {
	t := currentTest // the *testing.T of your test

	servicetest.Run(t, servicetest.Service{
		Options: []fakekafka.Option{fakekafka.Topic("words", 1), fakekafka.Topic("capitals", 1)},
		Start: func(_ testing.TB, k *fakekafka.Cluster, name string) *fakekafka.App {
			return k.Go(name, func(ctx context.Context, p *fakekafka.Process) error {
				return capitalize(ctx, p.Bootstrap()) // your service, with any Kafka client
			})
		},
		Group: "capitalizer", In: "words", Out: "capitals",
		Input: func(i int) fakekafka.Record {
			return fakekafka.KV(fmt.Sprint("key-", i%4), fmt.Sprint("word-", i))
		},
		Output: func(i int) []fakekafka.Record {
			return []fakekafka.Record{fakekafka.KV(fmt.Sprint("key-", i%4), fmt.Sprint("WORD-", i))}
		},
	})
}
