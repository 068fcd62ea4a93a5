package clienttests

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl/plain"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// process consumes an order and writes its receipt in a transaction, then writes an audit record with
// an idempotent producer. It returns the first error.
func process(t *testing.T, access fakekafka.Option) (*fakekafka.Cluster, error) {
	k := fakekafka.Start(t, access, fakekafka.User("alice", "secret"),
		fakekafka.Topic("orders", 1), fakekafka.Topic("receipts", 1), fakekafka.Topic("unused", 1))
	k.Topic("orders").Produce(fakekafka.V("order"))
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	connect := []kgo.Opt{
		kgo.SeedBrokers(k.Bootstrap()), kgo.SASL(plain.Auth{User: "alice", Pass: "secret"}.AsMechanism()),
		kgo.MetadataMinAge(10 * time.Millisecond),
	}

	producer, err := kgo.NewClient(connect...)
	require.NoError(t, err)
	defer producer.Close()
	admin := kadm.NewClient(producer)
	if _, err := admin.CreateTopic(ctx, 1, 1, nil, "audit"); err != nil {
		return k, err
	}
	if _, err := admin.ListEndOffsets(ctx, "orders"); err != nil {
		return k, err
	}

	s, err := kgo.NewGroupTransactSession(append(connect, kgo.TransactionalID("billing-1"), kgo.ConsumerGroup("billing"), kgo.ConsumeTopics("orders"))...)
	require.NoError(t, err)
	defer s.Close()
	if err := s.PollFetches(ctx).Err(); err != nil {
		return k, err
	}
	if err := s.Begin(); err != nil {
		return k, err
	}
	if err := s.ProduceSync(ctx, &kgo.Record{Topic: "receipts"}).FirstErr(); err != nil {
		return k, err
	}
	committed, err := s.End(ctx, kgo.TryCommit)
	if err != nil {
		return k, err
	}
	require.True(t, committed)
	return k, producer.ProduceSync(ctx, &kgo.Record{Topic: "audit"}).FirstErr()
}

func TestRequiredACLsSufficeAndEachIsNeeded(t *testing.T) {
	k, err := process(t, fakekafka.SuperUsers("alice"))
	require.NoError(t, err)
	required := k.RequiredACLs("alice")
	require.Equal(t, `allow User:alice Write topic audit
allow User:alice Create topic audit
allow User:alice Read topic orders
allow User:alice Write topic receipts
allow User:alice Read group billing
allow User:alice Write transactional-id billing-1`, required.String())

	k, err = process(t, fakekafka.ACLs(required...))
	require.NoError(t, err)
	require.NotContains(t, fmt.Sprint(k.Timeline()), "needs the ACL")

	for i, missing := range required {
		t.Run("without "+missing.String(), func(t *testing.T) {
			t.Parallel()
			k, err := process(t, fakekafka.ACLs(slices.Delete(slices.Clone(required), i, i+1)...))
			require.ErrorContains(t, err, "AUTHORIZATION_FAILED")
			require.Regexp(t, "needs the ACL: .*"+missing.Resource.String(), fmt.Sprint(k.Timeline()))
		})
	}
}
