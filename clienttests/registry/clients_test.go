//go:build long

package registry

import (
	"context"
	"maps"
	"runtime/debug"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"
	"google.golang.org/protobuf/proto"
)

const waitLimit = 2 * time.Minute

// A job describes what a client writes or reads. The client starts each job with empty caches.
type job struct {
	sample
	settings
	URL       string `json:"url"`
	Bootstrap string `json:"bootstrap"`
	Login     string `json:"login"` // USER:PASSWORD for the registry
	Topic     string `json:"topic"`
	Count     int    `json:"count"` // of records to read
}

// settings are a serializer's differences from its defaults.
type settings struct {
	Lookup bool `json:"lookup"` // auto.register.schemas=false
	Latest bool `json:"latest"` // use.latest.version=true, and no registration
	Header bool `json:"header"` // the schema ID goes in a header
}

func (j job) login() (user, password string) {
	user, password, _ = strings.Cut(j.Login, ":")
	return user, password
}

type client interface {
	// write produces the sample, and returns the serializer's error.
	write(t *testing.T, j job) error
	// read consumes the first records of the topic, and fails unless each is the sample.
	read(t *testing.T, j job)
}

// goClients holds those that this build has. Other files add to it.
var goClients = map[string]func(*testing.T) client{
	"franz-go": func(*testing.T) client { return franz{} },
}

// clients returns those that this build and environment can run.
func clients() map[string]func(*testing.T) client {
	all := maps.Clone(goClients)
	if hasPython() {
		all["confluent-python"] = func(t *testing.T) client { return startPython(t) }
	}
	return all
}

// eachClient runs a parallel subtest for each client.
func eachClient(t *testing.T, test func(t *testing.T, name string, c client)) {
	t.Parallel()
	for name, start := range clients() {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			defer failOnPanic(t)
			test(t, name, start(t))
		})
	}
}

// failOnPanic reports a panic from must as the failure of one test. Defer it.
func failOnPanic(t *testing.T) {
	if p := recover(); p != nil {
		t.Errorf("%v\n%s", p, debug.Stack())
	}
}

func limited(t *testing.T) context.Context {
	ctx, cancel := context.WithTimeout(t.Context(), waitLimit)
	t.Cleanup(cancel)
	return ctx
}

func produce(t *testing.T, j job, r *kgo.Record) {
	cl := must(kgo.NewClient(kgo.SeedBrokers(j.Bootstrap), kgo.DefaultProduceTopic(j.Topic)))
	defer cl.Close()
	require.NoError(t, cl.ProduceSync(limited(t), r).FirstErr())
}

func consume(t *testing.T, j job) (records []*kgo.Record) {
	cl := must(kgo.NewClient(kgo.SeedBrokers(j.Bootstrap), kgo.ConsumeTopics(j.Topic)))
	defer cl.Close()
	for ctx := limited(t); len(records) < j.Count; {
		fetches := cl.PollRecords(ctx, j.Count-len(records))
		require.NoError(t, fetches.Err())
		records = append(records, fetches.Records()...)
	}
	return records
}

func requireSample(t *testing.T, j job, got any) {
	t.Helper()
	want, _ := j.values()
	if message, ok := want.(proto.Message); ok {
		require.True(t, proto.Equal(message, got.(proto.Message)), "%s: got %v", j.Topic, got)
	} else {
		require.Equal(t, want, got, j.Topic)
	}
}
