//go:build long

package registry

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/schemaregistry"
)

// line returns the sample as a line for Load.
func (s sample) line(topic string) string {
	schema := ""
	if s.Message != "Order" {
		schema = fmt.Sprintf(`, "value_schema": "%s-value#%s"`, topic, s.Message)
	}
	return fmt.Sprintf(`{"key": "customer-1", "value": %s%s}`, strings.ReplaceAll(s.json, "\n", ""), schema)
}

// files returns the arguments that preload the sample's schemas for a topic.
func (s sample) files(topic string) []string {
	return []string{topic + "-key=testdata/avro/key.avsc", topic + "-value=" + s.file, imports[s.Format][1]}
}

// start starts a cluster with one topic, and a registry.
func start(t *testing.T, s sample, opts ...schemaregistry.Option) (job, *fakekafka.TopicHandle, *schemaregistry.Registry) {
	k := fakekafka.Start(t, fakekafka.Topic("orders", 1))
	registry := schemaregistry.Start(t, k, opts...)
	return job{sample: s, URL: registry.URL(), Bootstrap: k.Bootstrap(), Topic: "orders"}, k.Topic("orders"), registry
}

// What a client writes matches the documented JSON, and the client reads what a test writes as JSON.
func TestJSONInBothDirections(t *testing.T) {
	eachClient(t, func(t *testing.T, name string, c client) {
		for mode, settings := range map[string]settings{
			"defaults": {}, "lookup": {Lookup: true}, "latest": {Latest: true}, "header": {Header: true},
		} {
			for _, s := range samples {
				if settings.Header && name == "franz-go" {
					continue
				}
				if settings.Lookup && name == "confluent-go" && s.Format == "JSON" {
					continue // it derives its schema from the struct, so no handwritten file matches
				}
				if settings.Latest && name == "confluent-python" && s.Message == "Order.Line" {
					continue // with this setting, it looks only for top-level messages
				}
				t.Run(mode+"/"+s.String(), func(t *testing.T) {
					defer failOnPanic(t)
					j, topic, registry := start(t, s)
					j.settings, j.Count = settings, 2
					if j.Lookup || j.Latest {
						registry.LoadFiles(s.files(j.Topic)...)
					}
					require.NoError(t, c.write(t, j))
					written := topic.AwaitMatches(t, fakekafka.InOrder(fakekafka.JSON(s.json).WithKey("customer-1")))
					require.Equal(t, j.Header, len(written[0].Headers) == 2)
					registry.Attach(topic).Load(strings.NewReader(s.line(j.Topic)))
					c.read(t, j)
				})
			}
		}
	})
}

func TestIncompatibleChangeNamesTheField(t *testing.T) {
	earlier := map[string]string{
		"AVRO":     `{"type": "record", "name": "shop.Order", "fields": [{"name": "order_id", "type": "string"}]}`,
		"JSON":     `{"type": "object", "properties": {"order_id": {"type": "string"}}, "additionalProperties": false}`,
		"PROTOBUF": `syntax = "proto3"; package shop; message Order { string order_id = 1; }`,
	}
	eachClient(t, func(t *testing.T, _ string, c client) {
		for _, s := range samples[:3] {
			j, _, registry := start(t, s)
			registry.Register("orders-value", s.Format, earlier[s.Format])
			assert.Regexp(t, `incompatible with an earlier schema.*order_id`, c.write(t, j), s)
		}
	})
}

func TestWrongPassword(t *testing.T) {
	eachClient(t, func(t *testing.T, _ string, c client) {
		j, _, _ := start(t, samples[0], schemaregistry.BasicAuth("app", "secret"))
		for _, j.Login = range []string{"", "app:wrong"} {
			require.ErrorContains(t, c.write(t, j), "Unauthorized")
		}
	})
}

// Every client reads what every client and -load wrote before the command was killed.
func TestAcrossLanguagesAfterKill(t *testing.T) {
	t.Parallel()
	defer failOnPanic(t)
	const login = "app:secret"
	dir := t.TempDir()
	running := map[string]client{}
	for name, start := range clients() {
		running[name] = start(t)
	}

	// In the topics named after a sample, the clients look up schemas from files. In those named
	// after a client, it registers its own.
	base := []string{"-data-dir", filepath.Join(dir, "data"), "-schema-registry-user", login}
	var args []string
	for _, s := range samples {
		topic, lines := s.String(), filepath.Join(dir, s.String()+".jsonl")
		require.NoError(t, os.WriteFile(lines, []byte(s.line(topic)), 0o600))
		args = append(args, "-topic", topic+":1", "-load", topic+"="+lines)
		for _, file := range s.files(topic) {
			args = append(args, "-schema", file)
		}
	}
	for name := range running {
		for format := range imports {
			args = append(args, "-topic", name+"-"+format+":1")
		}
	}
	j, kill := startCommand(t, append(args, base...))
	j.Login = login
	var written []job
	for i, s := range samples {
		shared := j
		shared.sample, shared.Topic, shared.Count = s, s.String(), 1+len(running)
		written = append(written, shared)
		for name, c := range running {
			shared.settings = settings{Lookup: s.Format != "JSON", Latest: s.Format == "JSON"}
			require.NoError(t, c.write(t, shared), name)
			if i < 3 { // one sample of each format
				own := j
				own.sample, own.Topic, own.Count = s, name+"-"+s.Format, 1
				require.NoError(t, c.write(t, own), name)
				written = append(written, own)
			}
		}
	}

	kill()
	j, _ = startCommand(t, base)
	for name, c := range running {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			defer failOnPanic(t)
			for _, w := range written {
				w.URL, w.Bootstrap = j.URL, j.Bootstrap
				c.read(t, w)
				if strings.HasPrefix(w.Topic, name) {
					w.Lookup = true
					require.NoError(t, c.write(t, w), "the registry lost the schema of %s", w.Topic)
				}
			}
		})
	}
}
