// Alerts writes one record to "alerts" for each reading in "readings", under
// the reading's key, at least once, as consumer group "alerts".
//
// A reading is the text "<sensor> <celsius>", such as "boiler-1 93.5". Its alert
// is "<level> <sensor> <celsius>", such as "HIGH boiler-1 93.5"; the level is
// HIGH above 80 degrees and OK otherwise. Invalid readings are logged and skipped.
//
// The flag -brokers is the comma-separated broker list (default localhost:9092).
// On SIGINT it finishes the readings in hand, commits and exits.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"log"
	"os"
	"os/signal"
	"strings"
	"time"

	"github.com/IBM/sarama"
)

func main() {
	brokers := flag.String("brokers", "localhost:9092", "comma-separated Kafka brokers")
	flag.Parse()
	if err := run(strings.Split(*brokers, ",")); err != nil {
		log.Fatal(err)
	}
}

func run(brokers []string) error {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()

	config := sarama.NewConfig()
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	config.Producer.RequiredAcks = sarama.WaitForAll
	config.Producer.Return.Successes = true
	producer, err := sarama.NewSyncProducer(brokers, config)
	if err != nil {
		return fmt.Errorf("create producer: %w", err)
	}
	defer producer.Close()
	group, err := sarama.NewConsumerGroup(brokers, "alerts", config)
	if err != nil {
		return fmt.Errorf("create consumer group: %w", err)
	}
	defer group.Close()

	// Consume commits the marked offsets and returns whenever a session ends.
	for ctx.Err() == nil {
		err := group.Consume(ctx, []string{"readings"}, handler{producer})
		if err != nil && !errors.Is(err, context.Canceled) {
			log.Printf("consume: %v", err)
			select {
			case <-ctx.Done():
			case <-time.After(time.Second):
			}
		}
	}
	return nil
}

type handler struct{ producer sarama.SyncProducer }

func (handler) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (handler) Cleanup(sarama.ConsumerGroupSession) error { return nil }

// ConsumeClaim marks a reading only once its alert is written or it is skipped.
func (h handler) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for {
		select {
		case <-session.Context().Done():
			return nil
		case msg, ok := <-claim.Messages():
			if !ok {
				return nil
			}
			if alert, err := classify(string(msg.Value)); err != nil {
				log.Printf("skip %s/%d@%d: %v", msg.Topic, msg.Partition, msg.Offset, err)
			} else if !h.send(session.Context(), msg.Key, alert) {
				return nil // left unmarked, so the next session reads it again
			}
			session.MarkMessage(msg, "")
		}
	}
}

// send retries until the alert is written (true) or ctx ends (false).
func (h handler) send(ctx context.Context, key []byte, alert string) bool {
	for {
		out := &sarama.ProducerMessage{Topic: "alerts", Value: sarama.StringEncoder(alert)}
		if key != nil {
			out.Key = sarama.ByteEncoder(key)
		}
		_, _, err := h.producer.SendMessage(out)
		if err == nil {
			return true
		}
		log.Printf("write alert: %v", err)
		select {
		case <-ctx.Done():
			return false
		case <-time.After(250 * time.Millisecond):
		}
	}
}
