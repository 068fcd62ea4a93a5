// Package testcontainers_test tests clients/testcontainers. It is a separate module, so that the
// public module requires no Kafka client. tools/modules/install also runs TestRoundTrip.
package testcontainers_test

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/testcontainers/testcontainers-go"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/clients/testcontainers/kafka"
	"github.com/fakekafka/fakekafka/clients/testcontainers/redpanda"
)

const (
	kafkaImage    = "confluentinc/confluent-local:7.5.0"
	redpandaImage = "docker.redpanda.com/redpandadata/redpanda:v25.2.4"
)

type (
	option  = testcontainers.ContainerCustomizer
	options = []option
)

// dockerSocket is named by DOCKER_HOST. It exists only during TestDockerIsNotContacted.
var dockerSocket string

func TestMain(m *testing.M) {
	dir, err := os.MkdirTemp("", "docker")
	if err != nil {
		fmt.Println(err)
		os.Exit(1)
	}
	defer os.RemoveAll(dir)
	dockerSocket = filepath.Join(dir, "sock")
	os.Setenv("DOCKER_HOST", "unix://"+dockerSocket)
	m.Run()
}

func env(pairs ...string) option {
	variables := map[string]string{}
	for i := 0; i < len(pairs); i += 2 {
		variables[pairs[i]] = pairs[i+1]
	}
	return testcontainers.WithEnv(variables)
}

func runKafka(t *testing.T, image string, opts ...option) (c *kafka.KafkaContainer, address string) {
	t.Helper()
	c, err := kafka.Run(t.Context(), image, opts...)
	testcontainers.CleanupContainer(t, c)
	require.NoError(t, err)
	brokers, err := c.Brokers(t.Context())
	require.NoError(t, err)
	require.Len(t, brokers, 1)
	return c, brokers[0]
}

func runRedpanda(t *testing.T, opts ...option) (c *redpanda.Container, address string) {
	t.Helper()
	c, err := redpanda.Run(t.Context(), redpandaImage, opts...)
	testcontainers.CleanupContainer(t, c)
	require.NoError(t, err)
	return c, get(t, c.KafkaSeedBroker)
}

// get returns the result of a container's method.
func get[T any](t *testing.T, method func(context.Context) (T, error)) T {
	t.Helper()
	value, err := method(t.Context())
	require.NoError(t, err)
	return value
}

func limited(t *testing.T) context.Context {
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	t.Cleanup(cancel)
	return ctx
}

func newClient(t *testing.T, address string, opts ...kgo.Opt) *kgo.Client {
	t.Helper()
	client, err := kgo.NewClient(append(opts, kgo.SeedBrokers(address))...)
	require.NoError(t, err)
	t.Cleanup(client.Close)
	return client
}

func createTopic(t *testing.T, client *kgo.Client, name string) error {
	request := kmsg.NewPtrCreateTopicsRequest()
	request.Topics = []kmsg.CreateTopicsRequestTopic{{Topic: name, NumPartitions: -1, ReplicationFactor: -1}}
	response, err := request.RequestWith(limited(t), client)
	if err != nil {
		return err
	}
	return kerr.ErrorForCode(response.Topics[0].ErrorCode)
}

// metadata allows the broker to create the topics.
func metadata(t *testing.T, client *kgo.Client, topics ...string) *kmsg.MetadataResponse {
	t.Helper()
	request := kmsg.NewPtrMetadataRequest()
	request.AllowAutoTopicCreation = true
	for _, topic := range topics {
		request.Topics = append(request.Topics, kmsg.MetadataRequestTopic{Topic: &topic})
	}
	response, err := request.RequestWith(limited(t), client)
	require.NoError(t, err)
	return response
}

func produce(t *testing.T, client *kgo.Client, value string) error {
	return client.ProduceSync(limited(t), &kgo.Record{Topic: "orders", Key: []byte("ada"), Value: []byte(value)}).FirstErr()
}

// consumeOne reads and commits the next record of topic orders in group billing.
func consumeOne(t *testing.T, address string) string {
	t.Helper()
	client := newClient(t, address, kgo.ConsumerGroup("billing"), kgo.ConsumeTopics("orders"), kgo.DisableAutoCommit())
	defer client.Close()
	fetches := client.PollRecords(limited(t), 1)
	require.NoError(t, fetches.Err())
	require.NoError(t, client.CommitRecords(limited(t), fetches.Records()...))
	return string(fetches.Records()[0].Value)
}

// call sends a GET request, or a POST request if it has a body. login is "" or USER:PASSWORD.
func call(t *testing.T, client *http.Client, url, login, body string) (status int, text string) {
	t.Helper()
	request, err := http.NewRequestWithContext(limited(t), http.MethodGet, url, strings.NewReader(body))
	require.NoError(t, err)
	if request.Close = true; body != "" {
		request.Method = http.MethodPost
		request.Header.Set("Content-Type", "application/json")
	}
	if user, password, ok := strings.Cut(login, ":"); ok {
		request.SetBasicAuth(user, password)
	}
	response, err := client.Do(request)
	require.NoError(t, err)
	return response.StatusCode, readAll(t, response.Body)
}

func readAll(t *testing.T, r io.ReadCloser) string {
	t.Helper()
	defer r.Close()
	text, err := io.ReadAll(r)
	require.NoError(t, err)
	return string(text)
}
