package clienttests

import (
	"context"
	"crypto/tls"
	"fmt"
	"path/filepath"
	"testing"

	"github.com/IBM/sarama"
	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/long"
)

// checkRemedy starts a producer twice, each time on a new cluster. Its connection must be diagnosed with
// the advice. Once it follows the advice, it must deliver one record to loginTopic.
func checkRemedy(t *testing.T, name, advice string, start func(t *testing.T, k *fakekafka.Cluster, l login, follows bool), opts ...fakekafka.Option) {
	for _, follows := range []bool{false, true} {
		t.Run(fmt.Sprintf("%s/follows=%t", name, follows), func(t *testing.T) {
			t.Parallel()
			k, l := newLogin(t, append([]fakekafka.Option{fakekafka.WaitLimit(limit)}, opts...)...)
			start(t, k, l, follows)
			if !follows {
				awaitAdvice(t, advice, func() any { return k.Diagnoses() })
				return
			}
			k.Topic(loginTopic).AwaitRecords(t, fakekafka.InOrder(fakekafka.V("hello")))
			require.Empty(t, k.Diagnoses())
		})
	}
}

// sendInBackground ignores the result, because checkRemedy looks at what the broker has seen.
func sendInBackground(t *testing.T, send func(context.Context) error) {
	done := make(chan struct{})
	go func() {
		defer close(done)
		t.Log("the producer returned:", send(t.Context()))
	}()
	t.Cleanup(func() { <-done })
}

func TestAdviceOnSecurityWithFranzGo(t *testing.T) {
	t.Parallel()
	checkSecurityRemedies(t, sendWithFranzGo)
}

func checkSecurityRemedies(t *testing.T, send func(context.Context, login) error) {
	alice := fakekafka.User("alice", "secret")
	foreign := func(t *testing.T) login {
		_, other := newLogin(t, fakekafka.MutualTLS())
		return other
	}
	for advice, row := range map[string]struct {
		cluster fakekafka.Option
		mistake func(*testing.T, *login) // it changes a login that works
	}{
		"turn off TLS in the client": {fakekafka.Brokers(1), func(t *testing.T, l *login) {
			other := foreign(t)
			l.protocol, l.tls, l.files = other.protocol, other.tls, other.files
		}},
		"k.ClientTLS() or security.protocol=SSL": {fakekafka.TLS(nil), func(_ *testing.T, l *login) {
			l.protocol, l.tls = fakekafka.Plaintext, nil
		}},
		"it must trust the CA, with k.ClientTLS() or ca.pem": {fakekafka.TLS(nil), func(t *testing.T, l *login) {
			other := foreign(t)
			l.tls, l.files = other.tls, other.files
		}},
		"use k.ClientTLSFor(name) or client.pem": {fakekafka.MutualTLS(), func(_ *testing.T, l *login) {
			l.tls, l.files.Cert, l.files.Key = &tls.Config{RootCAs: l.tls.RootCAs}, "", ""
		}},
		"turn off SASL in the client": {fakekafka.Brokers(1), func(_ *testing.T, l *login) {
			l.protocol, l.mechanism = fakekafka.SASLPlaintext, "PLAIN"
		}},
		"configure the client with one of PLAIN": {alice, func(_ *testing.T, l *login) {
			l.protocol, l.mechanism = fakekafka.Plaintext, ""
		}},
		"set the client's sasl.mechanism": {alice, func(_ *testing.T, l *login) { l.mechanism = "OAUTHBEARER" }},
	} {
		checkRemedy(t, advice, advice, func(t *testing.T, _ *fakekafka.Cluster, l login, follows bool) {
			l.user, l.password = "alice", "secret"
			if l.protocol == fakekafka.SASLPlaintext {
				l.mechanism = "PLAIN"
			}
			if !follows {
				row.mistake(t, &l)
			}
			sendInBackground(t, func(ctx context.Context) error { return send(ctx, l) })
		}, row.cluster)
	}
}

func TestAdviceOnTLSInsideTLSWithSarama(t *testing.T) {
	t.Parallel()
	const advice = "set up TLS in either its dialer or its configuration, not both"
	for name, keepsDialer := range map[string]bool{"dialer": true, "configuration": false} {
		checkRemedy(t, name, advice, func(t *testing.T, _ *fakekafka.Cluster, l login, follows bool) {
			config := sarama.NewConfig()
			config.Producer.Return.Successes, config.Metadata.Retry.Max = true, 0
			config.Net.Proxy.Enable, config.Net.Proxy.Dialer = !follows || keepsDialer, &tls.Dialer{Config: l.tls}
			config.Net.TLS.Enable, config.Net.TLS.Config = !follows || !keepsDialer, l.tls
			producer, err := sarama.NewSyncProducer([]string{l.addr}, config)
			if !follows {
				require.Error(t, err)
				return
			}
			require.NoError(t, err)
			defer producer.Close()
			_, _, err = producer.SendMessage(&sarama.ProducerMessage{Topic: loginTopic, Value: sarama.StringEncoder("hello")})
			require.NoError(t, err)
		}, fakekafka.TLS(nil))
	}
}

func TestAdviceOnVersionsWithSarama(t *testing.T) {
	t.Parallel()
	for advice, row := range map[string]struct {
		cluster       fakekafka.Option
		broken, fixed sarama.KafkaVersion
	}{
		"to 0.11 or later (sarama: Config.Version": {fakekafka.Version("3.9"), sarama.V0_10_2_0, sarama.V0_11_0_0},
		"to 2.1 or later (sarama: Config.Version":  {fakekafka.Version("4.3"), sarama.V0_10_2_0, sarama.V2_1_0_0},
		"rules out; lower the Kafka version":       {fakekafka.MaxVersion(fakekafka.Produce, 5), sarama.V2_1_0_0, sarama.V1_0_0_0},
	} {
		checkRemedy(t, advice, advice, func(t *testing.T, _ *fakekafka.Cluster, l login, follows bool) {
			config := sarama.NewConfig()
			config.Producer.Return.Successes, config.Producer.Retry.Max = true, 0
			config.ApiVersionsRequest, config.Version = false, row.broken
			if follows {
				config.Version = row.fixed
			}
			producer, err := sarama.NewSyncProducer([]string{l.addr}, config)
			require.NoError(t, err)
			defer producer.Close()
			_, _, err = producer.SendMessage(&sarama.ProducerMessage{Topic: loginTopic, Value: sarama.StringEncoder("hello")})
			require.Equal(t, follows, err == nil, err)
		}, row.cluster)
	}
}

func TestAdviceOnVersionsWithKafkaPython(t *testing.T) {
	long.Only(t)
	t.Parallel()
	python := pythonStory(t)
	for release, advised := range map[string][2]int{"3.9": {0, 11}, "4.3": {2, 1}} {
		advice := fmt.Sprintf("to %d.%d or later (sarama: Config.Version; kafka-python: api_version", advised[0], advised[1])
		checkRemedy(t, release, advice, func(t *testing.T, k *fakekafka.Cluster, _ login, follows bool) {
			version := []int{0, 10, 2}
			if follows {
				version = advised[:]
			}
			python.supervise(k, "tuned.py", "producer", asJSON(t, map[string]any{"api_version": version}), loginTopic)
		}, fakekafka.Version(release))
	}
}

func TestAdviceOnSCRAMWithOldLibrdkafka(t *testing.T) {
	long.Only(t)
	t.Parallel()
	const advice = `librdkafka before 2.6.1 has this defect, and Kafka 4 rejects it too: update the client, use PLAIN, or choose Kafka 3 with fakekafka.Version("3.9")`
	// These releases of confluent-kafka have no wheels for a later Python.
	home := prepared(t, "python", need(t, "micromamba", "--version"), "create", "--quiet", "--yes", "--prefix", "./runtime",
		"--override-channels", "--channel", "conda-forge", "python=3.13", "pip")
	python := filepath.Join(home, "runtime", "bin", "python3")
	for name, row := range map[string]struct {
		client, mechanism, kafka string
		follows                  bool
	}{
		"broken":            {"2.6.0", "SCRAM-SHA-256", "4.3", false},
		"update the client": {"2.6.1", "SCRAM-SHA-256", "4.3", true},
		"use PLAIN":         {"2.6.0", "PLAIN", "4.3", true},
		"choose Kafka 3":    {"2.6.0", "SCRAM-SHA-256", "3.9", true},
	} {
		// Each release of the Python package includes the release of librdkafka with the same number.
		dir := prepared(t, "python", python, "-m", "pip", "install", "-q", "--target", "lib", "confluent-kafka=="+row.client)
		producer := program{dir: dir, argv: []string{python}, env: []string{"PYTHONPATH=" + filepath.Join(dir, "lib")}}
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			k, _ := newLogin(t, fakekafka.WaitLimit(limit), fakekafka.Version(row.kafka), fakekafka.User("alice", "secret"))
			producer.supervise(k, "tuned.py", "confluent-kafka", asJSON(t, map[string]any{
				"security.protocol": "SASL_PLAINTEXT", "sasl.mechanism": row.mechanism, "sasl.username": "alice", "sasl.password": "secret",
			}), loginTopic)
			if !row.follows {
				awaitAdvice(t, advice, func() any { return k.Diagnoses() })
				return
			}
			k.Topic(loginTopic).AwaitRecords(t, fakekafka.InOrder(fakekafka.V("hello")))
			require.Empty(t, k.Diagnoses())
		})
	}
}
