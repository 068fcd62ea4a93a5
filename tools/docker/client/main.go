// Command client is the application in a test's container. It produces a value to the topic orders
// and reads the topic up to that value, in a group of the value's name. It prints the values and the
// brokers' addresses as JSON.
//
//	client [-plain USER:PASSWORD | -scram USER:PASSWORD] [-ca FILE] BOOTSTRAP VALUE
package main

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"flag"
	"fmt"
	"log"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	"github.com/twmb/franz-go/pkg/sasl/scram"
)

const topic = "orders"

func main() {
	opts := []kgo.Opt{kgo.ConsumeTopics(topic), kgo.AllowAutoTopicCreation(), kgo.MetadataMinAge(100 * time.Millisecond)}
	flag.Func("plain", "log in with PLAIN", func(login string) error {
		user, password, _ := strings.Cut(login, ":")
		opts = append(opts, kgo.SASL(plain.Auth{User: user, Pass: password}.AsMechanism()))
		return nil
	})
	flag.Func("scram", "log in with SCRAM-SHA-512", func(login string) error {
		user, password, _ := strings.Cut(login, ":")
		opts = append(opts, kgo.SASL(scram.Auth{User: user, Pass: password}.AsSha512Mechanism()))
		return nil
	})
	flag.Func("ca", "use TLS, and trust this certificate", func(path string) error {
		pem, err := os.ReadFile(path)
		roots := x509.NewCertPool()
		roots.AppendCertsFromPEM(pem)
		opts = append(opts, kgo.DialTLSConfig(&tls.Config{RootCAs: roots}))
		return err
	})
	flag.Parse()
	if err := run(append(opts, kgo.SeedBrokers(flag.Arg(0)), kgo.ConsumerGroup(flag.Arg(1))), flag.Arg(1)); err != nil {
		log.Fatal(err)
	}
}

func run(opts []kgo.Opt, value string) error {
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Minute)
	defer cancel()
	cl, err := kgo.NewClient(opts...)
	if err != nil {
		return err
	}
	defer cl.Close()
	if err := cl.Ping(ctx); err != nil { // without retries, so that a test of a failure is quick
		return fmt.Errorf("connect: %w", err)
	}
	if err := cl.ProduceSync(ctx, &kgo.Record{Topic: topic, Value: []byte(value)}).FirstErr(); err != nil {
		return fmt.Errorf("produce: %w", err)
	}
	var values, brokers []string
	for !slices.Contains(values, value) {
		fetches := cl.PollFetches(ctx)
		if err := fetches.Err(); err != nil {
			return fmt.Errorf("consume: %w", err)
		}
		fetches.EachRecord(func(r *kgo.Record) { values = append(values, string(r.Value)) })
	}
	metadata, err := kmsg.NewPtrMetadataRequest().RequestWith(ctx, cl)
	if err != nil {
		return fmt.Errorf("metadata: %w", err)
	}
	for _, b := range metadata.Brokers {
		brokers = append(brokers, fmt.Sprint(b.Host, ":", b.Port))
	}
	slices.Sort(brokers)
	return json.NewEncoder(os.Stdout).Encode(map[string][]string{"values": values, "brokers": brokers})
}
