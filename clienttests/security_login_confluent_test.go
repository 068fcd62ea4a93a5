//go:build long && cgo

package clienttests

import (
	"context"
	"testing"

	"github.com/confluentinc/confluent-kafka-go/v2/kafka"
)

func TestLoginLibrdkafka(t *testing.T) {
	t.Parallel()
	testLogins(t, sendWithLibrdkafka, delegationToken)
}

func sendWithLibrdkafka(ctx context.Context, l login) error {
	c := kafka.ConfigMap{"bootstrap.servers": l.addr, "security.protocol": string(l.protocol), "log_level": 0}
	if l.tls != nil {
		c["ssl.ca.location"], c["ssl.certificate.location"], c["ssl.key.location"] = l.files.CA, l.files.Cert, l.files.Key
	}
	if l.mechanism != "" {
		c["sasl.mechanism"], c["sasl.username"], c["sasl.password"] = l.mechanism, l.user, l.password
	}
	if l.mechanism == "OAUTHBEARER" {
		c["enable.sasl.oauthbearer.unsecure.jwt"], c["sasl.oauthbearer.config"] = true, "principal="+l.user
	}
	return produceWithLibrdkafka(ctx, c)
}

// produceWithLibrdkafka sends one record to loginTopic, and returns the first error.
func produceWithLibrdkafka(ctx context.Context, c kafka.ConfigMap) error {
	p, err := kafka.NewProducer(&c)
	if err != nil {
		return err
	}
	defer p.Close()
	topic := loginTopic
	if err := p.Produce(&kafka.Message{TopicPartition: kafka.TopicPartition{Topic: &topic}, Value: []byte("hello")}, nil); err != nil {
		return err
	}
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case event := <-p.Events():
			switch e := event.(type) {
			case *kafka.Message:
				return e.TopicPartition.Error
			case kafka.Error:
				if e.Code() != kafka.ErrAllBrokersDown {
					return e
				}
			}
		}
	}
}
