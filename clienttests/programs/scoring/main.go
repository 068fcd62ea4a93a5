// Scoring writes a JSON score for each JSON signup, under the signup's key, at
// least once:
//
//	signup: {"user":"u-42","email":"ada@example.com","plan":"pro"}
//	score:  {"user":"u-42","score":60}
//
// A signup scores 10, or 60 on the plan "pro" and 90 on "enterprise". One
// without a user or a valid email address is logged and skipped.
//
// The flag -config names a JSON file (default config.json) with all settings:
//
//	{"brokers":["localhost:9092"],"group":"scoring",
//	 "input_topic":"signups","output_topic":"scores"}
//
// On SIGINT or SIGTERM it finishes and commits the signup in hand, then exits.
package main

import (
	"context"
	"flag"
	"fmt"
	"log"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/segmentio/kafka-go"
)

func main() {
	path := flag.String("config", "config.json", "path of the JSON settings file")
	flag.Parse()
	cfg, err := loadConfig(*path)
	if err != nil {
		log.Fatalf("load %s: %v", *path, err)
	}
	if err := run(cfg); err != nil {
		log.Fatal(err)
	}
}

func run(cfg config) error {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()

	reader := kafka.NewReader(kafka.ReaderConfig{
		Brokers:     cfg.Brokers,
		GroupID:     cfg.Group,
		Topic:       cfg.InputTopic,
		StartOffset: kafka.FirstOffset,
		MaxWait:     time.Second, // Close waits for the fetch in flight
	})
	defer reader.Close()
	writer := &kafka.Writer{
		Addr:         kafka.TCP(cfg.Brokers...),
		Topic:        cfg.OutputTopic,
		Balancer:     &kafka.Hash{},
		RequiredAcks: kafka.RequireAll,
		BatchTimeout: 5 * time.Millisecond,
	}
	defer writer.Close()

	for ctx.Err() == nil {
		msg, err := reader.FetchMessage(ctx)
		if err != nil {
			if ctx.Err() != nil {
				break
			}
			return fmt.Errorf("fetch signup: %w", err)
		}
		if err := handle(reader, writer, msg); err != nil {
			return err
		}
	}
	return nil
}

// handle writes the score for one signup and then commits the signup.
func handle(reader *kafka.Reader, writer *kafka.Writer, msg kafka.Message) error {
	// Independent of the signal, so that shutdown lets this signup finish.
	ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second)
	defer cancel()

	if value, err := score(msg.Value); err != nil {
		log.Printf("skip %s/%d@%d: %v", msg.Topic, msg.Partition, msg.Offset, err)
	} else if err := writer.WriteMessages(ctx, kafka.Message{Key: msg.Key, Value: value}); err != nil {
		return fmt.Errorf("write score: %w", err)
	}
	if err := reader.CommitMessages(ctx, msg); err != nil {
		// Expected during a rebalance. At worst the signup is scored again.
		log.Printf("commit %s/%d@%d: %v", msg.Topic, msg.Partition, msg.Offset, err)
	}
	return nil
}
