// Command watermill forwards the records of three topics to the topic "out". It takes only a broker
// address. Each handler is a member of the group "shipping", with Watermill's default client ID.
package main

import (
	"context"
	"log"
	"os"
	"strings"

	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill-kafka/v3/pkg/kafka"
	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/ThreeDotsLabs/watermill/message/router/plugin"
)

func main() {
	if err := run(strings.Split(os.Getenv("KAFKA_BOOTSTRAP_SERVERS"), ",")); err != nil {
		log.Fatal(err)
	}
}

func run(brokers []string) error {
	logger := watermill.NewStdLogger(false, false)
	subscriber, err := kafka.NewSubscriber(kafka.SubscriberConfig{
		Brokers:       brokers,
		ConsumerGroup: "shipping",
		Unmarshaler:   kafka.DefaultMarshaler{},
	}, logger)
	if err != nil {
		return err
	}
	publisher, err := kafka.NewPublisher(kafka.PublisherConfig{Brokers: brokers, Marshaler: kafka.DefaultMarshaler{}}, logger)
	if err != nil {
		return err
	}
	router, err := message.NewRouter(message.RouterConfig{}, logger)
	if err != nil {
		return err
	}
	router.AddPlugin(plugin.SignalsHandler)
	for _, topic := range []string{"orders", "payments", "returns"} {
		router.AddHandler(topic, topic, subscriber, "out", publisher, message.PassthroughHandler)
	}
	return router.Run(context.Background())
}
