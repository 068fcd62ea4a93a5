// Package schemaregistry runs a schema registry with the REST API of Confluent's, for Avro,
// Protobuf and JSON Schema:
//
//	k := fakekafka.Start(t, fakekafka.Topic("orders", 1))
//	registry := schemaregistry.Start(t, k)
//
// Give [Registry.URL] to the application's serializers. While the registry runs, the cluster's
// assertions, its web page and package explore read encoded keys and values as JSON.
// [Registry.Attach] lets a test write them as JSON too.
//
// The registry keeps its state in the compacted topic _schemas, so a data directory stores it.
// Programs that do not import this package link no schema library. See docs/schema-registry.md.
package schemaregistry

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"testing"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/core/schemas"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
	"github.com/fakekafka/fakekafka/schemaregistry/internal/avro"
	"github.com/fakekafka/fakekafka/schemaregistry/internal/format"
	"github.com/fakekafka/fakekafka/schemaregistry/internal/jsonschema"
	"github.com/fakekafka/fakekafka/schemaregistry/internal/protobuf"
	"github.com/fakekafka/fakekafka/schemaregistry/internal/store"
)

var languages = map[string]format.Language{
	store.Avro: avro.Language, store.JSON: jsonschema.Language, store.Protobuf: protobuf.Language,
}

// Registry is a running schema registry. Its methods are safe for concurrent use. A method that
// returns an error also fails the test, if the registry or its cluster was started for one.
type Registry struct {
	k       *fakekafka.Cluster
	host    *core.Cluster
	tb      testing.TB // nil under New
	mark    interface{ Helper() }
	options options
	store   *store.Store
	url     string
	faults  faults

	closed  context.Context
	close   context.CancelFunc
	serving sync.WaitGroup

	mu        sync.Mutex
	detach    func()
	processes map[*fakekafka.Process]string // their URLs
}

// Start starts a registry for a cluster or a scope, and closes it when the test ends. It fails the
// test at once if the registry cannot start.
func Start(tb testing.TB, k *fakekafka.Cluster, opts ...Option) *Registry {
	tb.Helper()
	r, err := New(k, opts...)
	if err != nil {
		tb.Fatal(err)
	}
	r.tb, r.mark = tb, tb
	tb.Cleanup(func() {
		tb.Helper()
		r.Close()
		for _, name := range r.faults.unused() {
			tb.Errorf("schemaregistry: no request met %s, so it tested nothing; clients cache schemas. Add Optional() if that is expected", name)
		}
	})
	return r
}

// New starts a registry outside a test. It runs until Close is called on it or on the cluster.
func New(k *fakekafka.Cluster, opts ...Option) (*Registry, error) {
	if k == nil {
		return nil, errors.New("schemaregistry: the cluster is nil")
	}
	r := &Registry{k: k, host: core.Of(k), mark: noTest{}, processes: map[*fakekafka.Process]string{}}
	r.closed, r.close = context.WithCancel(context.Background())
	if err := r.start(opts); err != nil {
		r.Close()
		return nil, fmt.Errorf("schemaregistry: %w", err)
	}
	return r, nil
}

type noTest struct{}

func (noTest) Helper() {}

func (r *Registry) start(opts []Option) (err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.options, err = collect(opts)
	if err != nil {
		return textfmt.Malformed(err)
	}
	r.options.store.Memory = r.host.MemoryGuard().Capacity()
	if r.store, err = store.Open(r.host.RegistryLog(), languages, r.options.store); err != nil {
		return err
	}
	if r.url, err = r.listen(); err != nil {
		return err
	}
	r.detach, err = r.host.AttachRegistry(&codec{r}, r.Close)
	return err
}

// Close stops the registry and closes its connections. A new registry for the same embedded cluster
// continues with the same schemas, but attached handles keep the closed one. Close may be called
// more than once.
func (r *Registry) Close() {
	r.mu.Lock()
	r.close()
	if r.detach != nil {
		r.detach()
	}
	r.mu.Unlock()
	r.serving.Wait()
	if r.store != nil {
		r.store.Close()
	}
}

// URL returns the base URL, such as "http://127.0.0.1:40123". With [fakekafka.InMemoryNetwork],
// the HTTP client must dial through [fakekafka.Cluster.DialContext].
func (r *Registry) URL() string { return r.url }

// URLFor returns the base URL for one incarnation of a supervised process. It stops working when
// the incarnation ends. Each request to it is a step, which package explore can fail or stall. A
// failed step has the status 503.
//
// A child of [fakekafka.Cluster.Exec] finds this URL in SCHEMA_REGISTRY_URL.
func (r *Registry) URLFor(p *fakekafka.Process) string {
	r.mark.Helper()
	url, err := r.processURL(p)
	_ = r.report("URLFor", err)
	return url
}

// Attach returns a copy of a topic's handle whose Produce and Load take JSON, and encode it under
// the latest version of the subjects TOPIC-value and TOPIC-key. If only one of them exists, the
// other part is written as it is. Null stays null. A key or value for a string schema needs no quotes.
func (r *Registry) Attach(topic *fakekafka.TopicHandle) *fakekafka.TopicHandle {
	r.mark.Helper()
	if topic == nil {
		_ = r.report("Attach", errors.New("the topic handle is nil"))
		return nil
	}
	return core.WithEncoder(topic, schemas.Encoder{Registry: &codec{r}, Strict: true})
}

// Encode returns a JSON document in the wire format, for a schema that [Registry.Attach] would not
// choose. The subject may be followed by @VERSION, and for Protobuf by #MESSAGE, as in
// "orders-value@1#Refund". The defaults are the latest version and the first message.
func (r *Registry) Encode(subject, document string) ([]byte, error) {
	r.mark.Helper()
	data, err := (&codec{r}).Encode(subject, schemas.Input{Text: []byte(document)}, format.NoLimit)
	return data, r.report(fmt.Sprintf("Encode(%q)", subject), err)
}

// report returns err as the error of a call, and fails the test.
func (r *Registry) report(call string, err error) error {
	r.mark.Helper()
	switch {
	case err == nil:
		return nil
	case r.tb == nil || r.closed.Err() != nil: // the registry's own test may have ended
		return r.host.Report("schema registry: "+call, err)
	}
	err = fmt.Errorf("schemaregistry: %s: %w", call, err)
	r.tb.Error(err)
	return err
}
