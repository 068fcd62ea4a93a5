//go:build long || e2e

package storage

import (
	"flag"
	"maps"
	"os"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/sasl/scram"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/partitionlog"
)

var newFixture = flag.String("fixture", "", "copy the directory of TestEverythingSurvives to this new path")

const fixtureClusterID = "MkU3OEVBNTcwNTJENDM2Qg"

var (
	fixtureStart = time.Date(2025, 1, 1, 0, 0, 0, 0, time.UTC)
	fixtureACLs  = []fakekafka.ACL{
		fakekafka.Allow("User:alice", fakekafka.OpRead, fakekafka.ACLResource{Type: fakekafka.OnTopic("").Type, Name: "ord", Prefixed: true}),
		fakekafka.Deny("User:alice", fakekafka.OpAll, fakekafka.OnGroup("classic")).From("192.0.2.1"),
	}
)

// TestVersion1Fixture checks the promise that every release opens version 1. If it fails, fix the
// product. Never change testdata/v1, or what checkEverything expects of it.
func TestVersion1Fixture(t *testing.T) { checkEverything(t, snapshot(t, "testdata/v1")) }

func TestEverythingSurvives(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	k := startSecured(t, dir, fakekafka.ClusterID(fixtureClusterID))
	writeRecords(t, k)
	k.Close() // the directory then has both checkpoints and batches after them
	k = startSecured(t, dir)
	writeGroups(t, k)
	writeSettings(t, k)
	if *newFixture != "" {
		require.NoError(t, os.CopyFS(*newFixture, os.DirFS(dir)))
		require.NoError(t, os.Remove(*newFixture+"/.gitignore"))
	}
	t.Run("Kill", func(t *testing.T) { checkEverything(t, snapshot(t, dir)) })
	k.Close()
	t.Run("Close", func(t *testing.T) { checkEverything(t, dir) })
}

func startSecured(t *testing.T, dir string, opts ...fakekafka.Option) *fakekafka.Cluster {
	return start(t, dir, append(opts, fakekafka.Brokers(2), fakekafka.ManualClock(fixtureStart),
		fakekafka.User("admin", "secret"), fakekafka.SuperUsers("User:admin"),
		fakekafka.Config("delegation.token.secret.key", "key"),
		fakekafka.Config("offsets.topic.num.partitions", "2"), fakekafka.Config("transaction.state.log.num.partitions", "2"))...)
}

func login(t *testing.T, k *fakekafka.Cluster, user string, opts ...kgo.Opt) *kgo.Client {
	return connect(t, k.Bootstrap(), append(opts, kgo.SASL(scram.Auth{User: user, Pass: "secret"}.AsSha256Mechanism()))...)
}

// produceOnce sends the same idempotent batch at every call and returns its offset.
func produceOnce(t *testing.T, k *fakekafka.Cluster) int64 {
	cl := login(t, k, "admin")
	batch := must(partitionlog.BuildBatch([]partitionlog.Record{{Timestamp: fixtureStart.UnixMilli()}}, partitionlog.BatchOptions{Idempotent: true, ProducerID: 999}))
	req := kmsg.NewPtrProduceRequest()
	req.Topics = []kmsg.ProduceRequestTopic{{
		TopicID:    must(kadm.NewClient(cl).ListTopics(bounded(t)))["expired"].ID,
		Partitions: []kmsg.ProduceRequestTopicPartition{{Records: batch}},
	}}
	result := must(req.RequestWith(bounded(t), cl.Broker(k.Topic("expired").Leader(0)))).Topics[0].Partitions[0]
	require.Zero(t, result.ErrorCode)
	return result.BaseOffset
}

func writeRecords(t *testing.T, k *fakekafka.Cluster) {
	k.Topic("expired").Create(1, fakekafka.With("retention.ms", "1000"))
	produceOnce(t, k)
	k.FastForward(time.Hour)

	orders := k.Topic("orders")
	orders.Create(1, fakekafka.Replicas(2))
	orders.AddPartitions(1)
	orders.SetConfig("retention.ms", "86400000")
	orders.Produce(fakekafka.V("deleted").On(0), fakekafka.KV("k", "plain").With("h", "v").On(0))
	orders.DeleteRecords(0, 1)
	orders.MoveLeader(0, 2)
	orders.MoveLeader(1, 2)
	cl := login(t, k, "admin", kgo.TransactionalID("txn"))
	for i, outcome := range []string{"committed", "aborted", "open"} {
		require.NoError(t, cl.BeginTransaction())
		require.NoError(t, cl.ProduceSync(bounded(t), record("orders", outcome)).FirstErr())
		require.NoError(t, commitInTransaction(bounded(t), cl, "txn", "orders", int64(i+1)))
		if outcome != "open" {
			require.NoError(t, cl.EndTransaction(bounded(t), outcome == "committed"))
		}
	}
	cl.Close()

	k.Topic("compacted").Create(1, fakekafka.With("cleanup.policy", "compact"))
	k.Topic("compacted").Produce(fakekafka.KV("k", "old"), fakekafka.KV("k", "new"))
	k.Topic("compacted").Compact()
	k.Topic("gone").Create(1)
	k.Topic("gone").Produce(fakekafka.V("gone"))
	k.Topic("gone").Delete()
}

func writeGroups(t *testing.T, k *fakekafka.Cluster) {
	k.Topic("orders").Produce(fakekafka.V("last").On(0))
	for id, protocol := range map[string]fakekafka.Protocol{"classic": fakekafka.Classic, "consumer": fakekafka.Consumer} {
		m := k.Join(id, fakekafka.Member{ClientID: "worker", Topics: []string{"orders"}, Protocol: protocol})
		k.Group(id).AwaitStable(t, 1)
		require.Zero(t, m.Commit("orders", 0, 2))
	}
}

var fixtureConfigs = []struct {
	kind                  kmsg.ConfigResourceType
	resource, name, value string
}{
	{kmsg.ConfigResourceTypeTopic, "orders", "max.message.bytes", "5000"},
	{kmsg.ConfigResourceTypeBroker, "", "message.max.bytes", "2000000"},
	{kmsg.ConfigResourceTypeBroker, "2", "max.connections", "500"},
	{kmsg.ConfigResourceTypeGroupConfig, "a/b", "consumer.session.timeout.ms", "50000"},
	{kmsg.ConfigResourceTypeClientMetrics, "all", "interval.ms", "60000"},
}

func writeSettings(t *testing.T, k *fakekafka.Cluster) {
	ctx, cl := bounded(t), login(t, k, "admin")
	admin := kadm.NewClient(cl)
	for _, c := range fixtureConfigs {
		req := kmsg.IncrementalAlterConfigsRequest{Resources: []kmsg.IncrementalAlterConfigsRequestResource{{
			ResourceType: c.kind, ResourceName: c.resource,
			Configs: []kmsg.IncrementalAlterConfigsRequestResourceConfig{{Name: c.name, Value: &c.value}},
		}}}
		require.Zero(t, must(req.RequestWith(ctx, cl)).Resources[0].ErrorCode)
	}
	features := kmsg.NewPtrUpdateFeaturesRequest()
	features.FeatureUpdates = []kmsg.UpdateFeaturesRequestFeatureUpdate{{Feature: "transaction.version", MaxVersionLevel: 1, UpgradeType: 2}}
	require.Zero(t, must(features.RequestWith(ctx, cl)).ErrorCode)
	must(admin.AlterClientQuotas(ctx, []kadm.AlterClientQuotaEntry{{
		Entity: kadm.ClientQuotaEntity{{Type: "client-id"}, {Type: "user", Name: kmsg.StringPtr("bob")}},
		Ops:    []kadm.AlterClientQuotaOp{{Key: "request_percentage", Value: 12.5}},
	}}))
	must(admin.CreateDelegationToken(ctx, kadm.CreateDelegationToken{Renewers: []kadm.Principal{{Type: "User", Name: "alice"}}}))
	for _, user := range []string{"alice", "revoked"} {
		must(admin.AlterUserSCRAMs(ctx, nil, []kadm.UpsertSCRAM{{User: user, Mechanism: kadm.ScramSha256, Iterations: 4096, Password: "secret"}}))
	}
	k.User("revoked").Revoke()
	deleted := fakekafka.Allow("User:alice", fakekafka.OpAll, fakekafka.OnCluster())
	k.CreateACLs(append(fixtureACLs, deleted)...)
	k.DeleteACLs(deleted)
}

func checkEverything(t *testing.T, dir string) {
	k := startSecured(t, dir)
	require.Equal(t, fixtureClusterID, k.ClusterID())
	require.Equal(t, fixtureStart.Add(time.Hour), k.Now().UTC())
	checkSettings(t, k)

	orders := k.Topic("orders")
	require.Equal(t, []int{2, 2}, []int{orders.Leader(0), orders.Leader(1)})
	require.Equal(t, []string{"plain", "committed", "aborted", "open", "last"}, values(orders.ReadUncommitted()))
	orders.RequireRecords(t, fakekafka.InOrder(fakekafka.KV("k", "plain").With("h", "v"), fakekafka.V("committed")))
	require.Equal(t, []string{"new"}, values(k.Topic("compacted")))
	require.EqualValues(t, 1, k.Topic("expired").LogStart(0))
	require.Zero(t, produceOnce(t, k), "the duplicate of an expired batch was appended")
	for _, id := range []string{"classic", "consumer"} {
		k.Group(id).RequireOwner(t, "orders", 1, "worker")
		k.Group(id).RequireCommitted(t, "orders", 0, 2)
	}

	require.Len(t, k.Group("txn").State().PendingOffsets, 1)
	k.FastForward(time.Hour) // the open transaction times out
	require.Empty(t, k.Group("txn").State().PendingOffsets)
	k.Group("txn").RequireCommitted(t, "orders", 0, 1)
	require.Equal(t, []string{"plain", "committed", "last"}, values(orders))
	k.FastForward(24 * time.Hour)
	require.Empty(t, values(orders.ReadUncommitted()))
}

func checkSettings(t *testing.T, k *fakekafka.Cluster) {
	ctx, cl := bounded(t), login(t, k, "admin")
	admin := kadm.NewClient(cl)
	require.Equal(t, []string{"compacted", "expired", "orders"}, must(admin.ListTopics(ctx)).Names())
	require.Equal(t, []string{"orders"}, must(kadm.NewClient(login(t, k, "alice")).ListTopics(ctx)).Names())
	require.ElementsMatch(t, fixtureACLs, k.ACLs())
	require.Equal(t, []string{"admin", "alice"}, slices.Sorted(maps.Keys(must(admin.DescribeUserSCRAMs(ctx)))))
	token := must(admin.DescribeDelegationTokens(ctx))[0]
	require.Equal(t, []string{"admin", "alice"}, []string{token.Owner.Name, token.Renewers[0].Name})
	require.Equal(t, 24*time.Hour, token.ExpiryTimestamp.Sub(token.IssueTimestamp))
	quota := must(admin.DescribeClientQuotas(ctx, false, nil))[0]
	require.Equal(t, kadm.ClientQuotaEntity{{Type: "client-id"}, {Type: "user", Name: kmsg.StringPtr("bob")}}, quota.Entity)
	require.Equal(t, kadm.ClientQuotaValues{{Key: "request_percentage", Value: 12.5}}, quota.Values)
	require.Contains(t, must(admin.ApiVersions(ctx)).Sorted()[0].Raw().FinalizedFeatures,
		kmsg.ApiVersionsResponseFinalizedFeature{Name: "transaction.version", MinVersionLevel: 1, MaxVersionLevel: 1})
	for _, c := range fixtureConfigs {
		req := kmsg.DescribeConfigsRequest{Resources: []kmsg.DescribeConfigsRequestResource{{
			ResourceType: c.kind, ResourceName: c.resource, ConfigNames: []string{c.name},
		}}}
		require.Equal(t, c.value, *must(req.RequestWith(ctx, cl)).Resources[0].Configs[0].Value)
	}
}
