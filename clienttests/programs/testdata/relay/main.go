// Relay copies the topic "in" to "out". Its argument names a bug: "race", "no handler" or "none".
// It is a static member if RELAY_INSTANCE is set.
package main

import (
	"context"
	"log"
	"os"
	"os/signal"
	"sync"
	"syscall"

	"github.com/twmb/franz-go/pkg/kgo"
)

func main() {
	bug, ctx := os.Args[1], context.Background()
	if bug != "no handler" {
		ctx, _ = signal.NotifyContext(ctx, syscall.SIGTERM)
	}
	opts := []kgo.Opt{
		kgo.SeedBrokers(os.Getenv("KAFKA_BOOTSTRAP_SERVERS")), kgo.ConsumerGroup("g"), kgo.ConsumeTopics("in"),
		kgo.AutoCommitMarks(), kgo.BlockRebalanceOnPoll(),
	}
	if id := os.Getenv("RELAY_INSTANCE"); id != "" {
		opts = append(opts, kgo.InstanceID(id))
	}
	cl, err := kgo.NewClient(opts...)
	if err != nil {
		log.Fatal(err)
	}
	defer cl.CloseAllowingRebalance()
	log.Print("the relay has started")
	copied := 0
	for ctx.Err() == nil {
		for _, r := range cl.PollFetches(ctx).Records() {
			if bug == "race" {
				var wg sync.WaitGroup
				wg.Add(1)
				go func() { copied++; wg.Done() }()
				copied++
				wg.Wait()
			}
			if err := cl.ProduceSync(context.Background(), &kgo.Record{Topic: "out", Value: r.Value}).FirstErr(); err != nil {
				log.Fatal(err)
			}
			cl.MarkCommitRecords(r)
		}
		cl.AllowRebalance()
	}
}
