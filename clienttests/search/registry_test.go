//go:build long

package search

import (
	"context"
	"fmt"
	"net/http"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sr"

	"github.com/fakekafka/fakekafka/explore"
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/schemaregistry"
)

const orderSchema = `{"type":"record","name":"Order","fields":[{"name":"id","type":"string"}]}`

// decodingRelay looks up the schema of each record before it forwards it. onError returns the
// worker's error for a failed lookup, or nil to skip the record.
func decodingRelay(onError func(error) error) explore.Scenario {
	var runs atomic.Int32
	s := relay(nil, fakekafka.InMemoryNetwork())
	s.Promises[0].ID = "json:id"
	s.Test = func(t testing.TB, k *fakekafka.Cluster) {
		registry := schemaregistry.Start(t, k)
		for i := range runs.Add(1) % 3 { // schema IDs differ between runs
			registry.Register(fmt.Sprint("other", i), "JSON", fmt.Sprintf(`{"const":%d}`, i))
		}
		registry.Register("in-value", "AVRO", orderSchema)
		registry.Attach(k.Topic("in")).Produce(fakekafka.JSON(`{"id":"o-1"}`), fakekafka.JSON(`{"id":"o-2"}`))
		k.Go("worker", batches(func(ctx context.Context, p *fakekafka.Process, cl *kgo.Client, records []*kgo.Record) error {
			transport := &http.Transport{DialContext: p.DialContext}
			defer transport.CloseIdleConnections()
			schemas, err := sr.NewClient(sr.URLs(registry.URLFor(p)), sr.HTTPClient(&http.Client{Transport: transport}))
			for i := 0; i < len(records) && err == nil; i++ {
				id, _, _ := new(sr.ConfluentHeader).DecodeID(records[i].Value)
				if _, err = schemas.SchemaByID(p.Context(), id); err != nil {
					err = onError(err)
				} else {
					err = forward(p, cl, records[i])
				}
			}
			if err != nil {
				return err
			}
			return cl.CommitRecords(ctx, records...)
		}, kgo.DisableAutoCommit()))
		k.Group("g").AwaitLag(t, 0)
	}
	return s
}

func TestFindsTheRecordThatIsSkippedWhileTheRegistryIsDown(t *testing.T) {
	t.Parallel()
	r := explore.Search(t, decodingRelay(func(error) error { return nil }))
	require.NotEmpty(t, r.Failures, r)
	require.Contains(t, r.Failures[0].Schedule.String(), "schema-registry")
	require.Regexp(t, `records are missing:\s+- "id": "o-\d"`, r.Failures[0].Message)
	_, err := explore.ParseSchedule(r.Failures[0].Schedule.String())
	require.NoError(t, err)
}

func TestRelayThatRetriesTheRegistryPasses(t *testing.T) {
	t.Parallel()
	s := decodingRelay(func(err error) error { return err })
	s.Promises = append(s.Promises, explore.Promise{Topic: "out", Guarantee: explore.AtLeastOnce})
	explore.Run(t, s)
}
