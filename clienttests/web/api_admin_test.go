package web

import (
	"fmt"
	"net"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

func testConfigs(t *testing.T, b *broker) {
	b.post("topics", `{"name":"short","configs":{"retention.ms":"5000"}}`)
	alter := kmsg.IncrementalAlterConfigsRequest{Resources: []kmsg.IncrementalAlterConfigsRequestResource{{
		ResourceType: kmsg.ConfigResourceTypeBroker,
		Configs:      []kmsg.IncrementalAlterConfigsRequestResourceConfig{{Name: "message.max.bytes", Value: kmsg.StringPtr("2000")}},
	}}}
	_, err := alter.RequestWith(t.Context(), b.client())
	require.NoError(t, err)
	for name, want := range map[string]string{
		"retention.ms": `["5000","topic","604800000"]`, "max.message.bytes": `["2000","broker","2000"]`, "cleanup.policy": `["delete","default","delete"]`,
	} {
		require.Equal(t, want, b.get("topics/short/configs", `configs.#(name=="`+name+`").[value,source,default]`))
	}
}

func testConsumers(t *testing.T, b *broker) {
	b.post("topics", `{"name":"other"}`)
	b.post("topics/other/records", `{"records":[{"value":1}]}`)
	b.produceOrders(1, 3)
	for _, reset := range [][2]string{{"both", "orders"}, {"both", "other"}, {"elsewhere", "other"}} {
		b.post("groups/"+reset[0]+"/offsets", `{"to":"earliest","topic":"`+reset[1]+`"}`)
	}
	consumer := b.consume("live", "a")
	b.awaitNoLag("live")
	require.Equal(t, `[["both",0,3],["live",1,0]]`, b.get("topics/orders/groups", "groups.#.[id,member_count,lag]"))

	require.Contains(t, b.send(409, "DELETE", "groups/live", ""), "stop the consumers")
	consumer.Close()
	b.send(204, "DELETE", "groups/live", "")
	b.send(204, "DELETE", "groups/both", "")
	require.Equal(t, `["elsewhere"]`, b.get("groups", "groups.#.id"))
	require.Equal(t, "[]", b.get("topics/orders/groups", "groups"))
}

func testBrokers(t *testing.T) {
	t.Parallel()
	b := start(t, "-brokers", "2", "-topic", "orders:2", "-config", "default.replication.factor=2")
	require.Equal(t, "[[1,true,1],[2,true,1]]", b.get("brokers", "brokers.#.[id,running,leader_count]"))
	require.Equal(t, b.get("cluster", "brokers"), b.get("brokers", "brokers.#.address"))
	b.act("brokers/1/stop")
	require.Equal(t, "[[false,0],[true,2]]", b.get("brokers", "brokers.#.[running,leader_count]"))
	_, err := net.Dial("tcp", b.bootstrap)
	require.Error(t, err)
	require.Contains(t, b.send(409, "POST", "brokers/1/stop", ""), "already stopped")

	b.send(204, "POST", "brokers/2/stop", `{"kill":true}`)
	require.Equal(t, "[-1,-1]", b.get("topics/orders", "partitions.#.leader"))
	for _, path := range []string{"cluster", "groups", "diagnoses", "topics/orders/records", "topics/orders/configs", "topics/orders/groups"} {
		b.send(200, "GET", path, "")
	}
	b.act("brokers/2/start")
	b.act("brokers/1/start")
	require.NoError(t, b.client().ProduceSync(t.Context(), &kgo.Record{Topic: "orders"}).FirstErr())
}

func testMoveLeader(t *testing.T) {
	t.Parallel()
	b := start(t, "-brokers", "2", "-topic", "orders:2")
	const path = "topics/orders/leader"
	for _, leader := range []int32{1, 2, 2} {
		topic := b.post(path, fmt.Sprintf(`{"partition":1,"broker":%d}`, leader))
		require.EqualValues(t, leader, topic.Get("partitions.1.leader").Int())
		metadata, err := kmsg.NewPtrMetadataRequest().RequestWith(t.Context(), b.client())
		require.NoError(t, err)
		i := slices.IndexFunc(metadata.Topics, func(t kmsg.MetadataResponseTopic) bool { return *t.Topic == "orders" })
		require.Equal(t, leader, metadata.Topics[i].Partitions[1].Leader)
	}
	for body, want := range map[string]string{
		`{"broker":1}`:                        "required",
		`{"partition":1}`:                     "required",
		`{"partition":2,"broker":1}`:          "from 0 to 1",
		`{"partition":-1,"broker":1}`:         "from 0 to 1",
		`{"partition":1,"broker":3}`:          "no broker 3",
		`{"partition":1,"broker":4294967297}`: "broker",
	} {
		require.Contains(t, b.send(400, "POST", path, body), want)
	}
	b.send(404, "POST", "topics/absent/leader", `{"partition":0,"broker":1}`)
	b.act("brokers/1/stop")
	require.Contains(t, b.send(409, "POST", path, `{"partition":1,"broker":1}`), "not running")
	require.Equal(t, "2", b.get("topics/orders", "partitions.1.leader"))
}

func testRecordCounts(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	b := start(t, "-data-dir", dir, "-topic", "orders:2")
	restart := func() {
		b.stop()
		b = start(t, "-data-dir", dir)
	}
	counts := func() string {
		return b.get("topics", `[topics.#(name=="orders").records,topics.#(name=="table").records]`)
	}
	producer := b.client(kgo.TransactionalID("tx"), kgo.DefaultProduceTopic("orders"), kgo.RecordPartitioner(kgo.ManualPartitioner()))
	for _, commit := range []kgo.TransactionEndTry{kgo.TryCommit, kgo.TryAbort, kgo.TryCommit} {
		require.NoError(t, producer.BeginTransaction())
		require.NoError(t, producer.ProduceSync(t.Context(), &kgo.Record{}, &kgo.Record{}).FirstErr())
		require.NoError(t, producer.EndTransaction(t.Context(), commit))
	}
	b.send(200, "GET", "topics/orders/wait/records?isolation=read_committed&count=4", "")
	require.Equal(t, "[[9,6],[0,0]]", b.get("topics/orders", "partitions.#.[end_offset,records]"))

	b.post("topics", `{"name":"table","configs":{"cleanup.policy":"compact","segment.ms":"1000"}}`)
	b.post("topics/table/records", `{"records":[{"key":"a","value":1},{"key":"a","value":2},{"key":"a","value":3}]}`)
	b.post("clock/fast-forward", `{"duration":"1m"}`)
	b.post("topics/table/records", `{"records":[{"key":"b","value":1}]}`)
	b.post("clock/fast-forward", `{"duration":"1m"}`)
	require.Equal(t, "[6,2]", counts())
	restart()
	require.Equal(t, "[6,2]", counts())

	b.send(204, "DELETE", "topics/orders/records", "")
	b.send(204, "DELETE", "topics/table/records", "")
	require.Contains(t, b.send(400, "DELETE", "topics/__transaction_state/records", ""), "internal")
	require.Equal(t, "[0,0]", b.get("topics/table", "[records,bytes]"))
	b.post("topics/table/records", `{"records":[{"key":"c","value":1}]}`)
	restart()
	require.Equal(t, "[0,1]", counts())
	require.Equal(t, `[["c",4]]`, b.get("topics/table/records", "records.#.[key,offset]"))
	require.Equal(t, "compact", b.get("topics/table/configs", `configs.#(name=="cleanup.policy").value`))
}

func TestDryRunOfAnOffsetReset(t *testing.T) {
	b := start(t, "-topic", "orders:2")
	b.produceTo(0, 3)
	const unset = `[{"topic":"orders","partition":0,"old":null,"new":3},{"topic":"orders","partition":1,"old":null,"new":0}]`
	require.JSONEq(t, unset, b.post("groups/g/offsets", `{"to":"latest","topic":"orders","dry_run":true}`).Get("changes").Raw)
	b.send(404, "GET", "groups/g", "")
	require.JSONEq(t, unset, b.post("groups/g/offsets", `{"to":"latest","topic":"orders"}`).Get("changes").Raw)
	for _, c := range []struct{ dryRun, committed string }{{"true", "[3,0]"}, {"false", "[1,0]"}} {
		result := b.post("groups/g/offsets", `{"to":"offset","offset":1,"dry_run":`+c.dryRun+`}`)
		require.Equal(t, "[[3,1],[0,0]]", result.Get("changes.#.[old,new]").Raw)
		require.Equal(t, c.committed, b.get("groups/g", "offsets.#.committed"))
	}
}
