// Billing writes an invoice for each order. docs/package-main.md tests it.
//
// KAFKA_BROKER is the broker's address. If INVOICE_BROKER is set, the invoices go to that cluster.
package main

import (
	"cmp"
	"context"
	"log"
	"os"
	"os/signal"
	"syscall"

	"github.com/twmb/franz-go/pkg/kgo"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	broker := cmp.Or(os.Getenv("KAFKA_BROKER"), "localhost:9092")
	invoices, err := kgo.NewClient(kgo.SeedBrokers(cmp.Or(os.Getenv("INVOICE_BROKER"), broker)))
	if err != nil {
		log.Fatal(err)
	}
	defer invoices.Close()
	orders, err := kgo.NewClient(kgo.SeedBrokers(broker), kgo.ConsumerGroup("billing"), kgo.ConsumeTopics("orders"))
	if err != nil {
		log.Fatal(err)
	}
	defer orders.Close()
	for ctx.Err() == nil {
		for _, order := range orders.PollFetches(ctx).Records() {
			invoice := &kgo.Record{Topic: "invoices", Key: order.Key, Value: []byte("due: " + string(order.Value))}
			if err := invoices.ProduceSync(context.Background(), invoice).FirstErr(); err != nil {
				log.Fatal(err)
			}
		}
	}
}
