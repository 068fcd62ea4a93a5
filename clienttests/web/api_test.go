package web

import (
	"flag"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/tidwall/gjson"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
)

func TestAPI(t *testing.T) {
	for name, test := range map[string]func(*testing.T, *broker){
		"topics": testTopics, "records": testRecords, "transactions": testTransactions, "members": testMembers, "offsets": testOffsets,
		"sessions": testSessions, "faults": testFaults, "timeline": testTimeline, "diagnoses": testDiagnoses, "invalid": testInvalidRequests,
		"configs": testConfigs, "consumers": testConsumers, "seek": testSeek, "wait": testWaitForRecords, "follow": testFollowCommitted,
		"matches": testMatches, "matchers": testMatchers, "matches in transactions": testMatchesInTransactions,
		"group waits": testGroupWaits, "balance": testBalance, "double owner": testDoubleOwner, "skips": testSkips, "handled": testHandled,
		"instance stops": testInstanceStopsInOneRebalance, "instance's deferred leaves": testEndOfAStopAppliesItsLeaves,
		"instance restarts": testInstanceRestarts, "instance without a leave": testRestartRemovesAMemberThatDidNotLeave,
		"instance names":   testInstanceNameStandsForItsMembers,
		"unused address":   testCrashWithoutAConnection,
		"instance crashes": testInstanceCrashes, "bad instances": testInvalidInstances, "expect members": testExpectMembers,
		"expectation is deleted": testDeletingAnExpectationKeepsOtherControls, "admit": testAdmit,
		"restart precedes":        testRestartedInstancePrecedesAReturningClient,
		"instance is not awaited": testStoppedInstanceDelaysNoReturningClient, "only": testOnly, "lockstep": testLockstep, "share": testShareGroup, "holds": testHolds, "unused rules": testUnusedRules, "unknown client": testDropOfAnUnknownClient, "release": testRelease, "delays": testEndingDelays, "bad assertions": testInvalidAssertions,
		"repeated parameters": testRepeatedParameters, "fence": testFence, "reload": testReloadCoordinator,
		"drop connections": testDropConnections, "evict all": testEvictAllSessions, "committed": testCommitted,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(t, start(t, "-topic", "orders:2"))
		})
	}
	t.Run("schemas", testSchemas)
	t.Run("brokers", testBrokers)
	t.Run("leader", testMoveLeader)
	t.Run("coordinator", testMoveCoordinator)
	t.Run("compact", testCompact)
	t.Run("set config", testSetConfig)
	t.Run("counts", testRecordCounts)
	t.Run("reset", testReset)
	t.Cleanup(func() {
		if t.Failed() || strings.Contains(flag.Lookup("test.run").Value.String(), "/") {
			return
		}
		for _, path := range specification.Paths.Map() {
			for _, operation := range path.Operations() {
				_, ok := succeeded.Load(operation.OperationID)
				assert.True(t, ok, "no test covers %s", operation.OperationID)
			}
		}
	})
}

func testTopics(t *testing.T, b *broker) {
	require.Equal(t, "ok", b.get("/healthz", "status"))
	require.Equal(t, b.bootstrap, b.get("cluster", "brokers.0"))
	require.Contains(t, b.send(200, "GET", "/openapi.yaml", ""), "operationId: evictMember")
	b.post("topics", `{"name":"small","partitions":3,"configs":{"max.message.bytes":"100"}}`)
	b.post("topics/small/records", `{"records":[{"value":"v","partition":2}]}`)
	b.send(400, "POST", "topics/small/records", `{"records":[{"value":"v","partition":0},{"partition":1,"value":"`+strings.Repeat("v", 100)+`"}]}`)
	require.Equal(t, "[0,0,1]", b.get("topics/small", "partitions.#.end_offset"))
	for range 2 {
		require.Equal(t, "5", b.post("topics/small/partitions", `{"count":5}`).Get("partition_count").Raw)
	}
	b.send(409, "POST", "topics/small/partitions", `{"count":4}`)
	b.send(400, "POST", "topics/small/partitions", `{}`)
	// The CRC-32 of "a" is 0xe8b7be43.
	b.post("topics/small/records", `{"partitioner":"librdkafka","records":[{"key":"a","value":"v"}]}`)
	require.Equal(t, "[0,0,2,0,0]", b.get("topics/small", "partitions.#.records"))
	// Its FNV-1a hash is 0xe40c292c, which sarama reads as a negative number.
	b.post("topics/small/records", `{"partitioner":"sarama","records":[{"key":"a","value":"v"}]}`)
	require.Equal(t, "[0,1,2,0,0]", b.get("topics/small", "partitions.#.records"))
	b.send(400, "POST", "topics/small/records", `{"partitioner":"other","records":[{"value":"v"}]}`)
	b.send(204, "DELETE", "topics/small", "")
	require.Equal(t, `["orders"]`, b.get("topics", "topics.#.name"))
}

func testRecords(t *testing.T, b *broker) {
	b.post("topics/orders/records", `{"records":[
		{"partition":0, "timestamp":1000, "key":"k", "value":{"id": 9007199254740993}, "headers":{"trace":"ABC"}},
		{"partition":1, "timestamp":2000, "key":"", "value_base64":"/wA="},
		{"partition":0, "timestamp":3000, "key":"aé", "value":null}]}`)
	require.JSONEq(t, `{"records":[
		{"partition":0, "offset":0, "timestamp":1000, "key":"k", "value":"{\"id\":9007199254740993}", "headers":[{"key":"trace","value":"ABC"}]},
		{"partition":1, "offset":0, "timestamp":2000, "key":"", "value_base64":"/wA=", "headers":[]},
		{"partition":0, "offset":1, "timestamp":3000, "key":"aé", "value":null, "headers":[]}]}`, b.get("topics/orders/records", "{records,next}"))
	for query, want := range map[string]string{
		"order=newest": "[3000,2000,1000]", "search=abc": "[1000]", "partition=1": "[2000]", "partition=0&offset=1": "[3000]", "offset=9": "[]",
		"cursor=" + b.get("topics/orders/records?limit=1", "next"): "[2000,3000]",
	} {
		require.Equal(t, want, b.get("topics/orders/records?"+query, "records.#.timestamp"), query)
	}
	require.Equal(t, `["a",true]`, b.get("topics/orders/records?truncate=2", "records.2.[key,truncated]"))
	consumer := b.client(kgo.ConsumePartitions(map[string]map[int32]kgo.Offset{"orders": {1: kgo.NewOffset().AtStart()}}))
	require.Equal(t, []byte{0xff, 0}, consumer.PollFetches(t.Context()).Records()[0].Value)
}

func testTransactions(t *testing.T, b *broker) {
	producer := b.client(kgo.TransactionalID("tx"), kgo.DefaultProduceTopic("orders"))
	for _, value := range []string{"aborted", "committed", "open"} {
		require.NoError(t, producer.BeginTransaction())
		require.NoError(t, producer.ProduceSync(t.Context(), kgo.KeyStringRecord("k", value)).FirstErr())
		if value != "open" {
			require.NoError(t, producer.EndTransaction(t.Context(), value == "committed"))
		}
	}
	require.Equal(t, `["aborted","open"]`, b.get("topics/orders/records?isolation=read_uncommitted", "records.#(uncommitted)#.value"))
	require.Equal(t, `["committed"]`, b.get("topics/orders/records?order=newest", "records.#.value"))
	require.Contains(t, b.send(400, "DELETE", "topics/__transaction_state", ""), "internal")

	b.consume("g", "reader", kgo.FetchIsolationLevel(kgo.ReadCommitted()))
	b.post("clock/fast-forward", `{"duration":"6s"}`)
	for ; b.get("diagnoses", "diagnoses.#") == "0"; time.Sleep(10 * time.Millisecond) {
		require.Contains(t, b.get("topics/orders/records?isolation=read_uncommitted", "records.#.uncommitted"), "open", "the transaction has timed out")
	}
	require.Equal(t, `[["open-transaction","g","orders","reader"]]`, b.get("diagnoses", "diagnoses.#.[kind,group,topic,client_id]"))
}

func testMembers(t *testing.T, b *broker) {
	b.consume("g", "a", kgo.Balancers(kgo.StickyBalancer()))
	b.awaitStable("g", 1)
	b.act("groups/g/rebalance")
	b.awaitStable("g", 1)
	require.Equal(t, "[1,1]", b.get("groups/g/chart", "lanes.#.gaps.#"), "an eager rebalance interrupts every partition")
	b.consume("g", "b", kgo.Balancers(kgo.StickyBalancer()))
	b.awaitStable("g", 2)

	b.send(204, "POST", "groups/g/members/b/pause", `{"scope":"group"}`)
	b.send(409, "POST", "groups/g/members/b/pause", "")
	require.Equal(t, `["b"]`, b.get("groups/g", "members.#(paused==true)#.client_id"))
	b.post("clock/fast-forward", `{"duration":"46s"}`)
	b.awaitStable("g", 1)
	require.Equal(t, `[["a"],["a"]]`, b.get("groups/g", "offsets.#.owners"))
	require.Contains(t, b.send(409, "GET", "groups/g/wait/stable?members=2&timeout=1ms", ""), "expired")
	b.act("groups/g/members/b/resume")
	b.awaitStable("g", 2)

	evicted := b.get("groups/g", `members.#(client_id=="a").id`)
	b.act("groups/g/members/a/evict")
	b.awaitStable("g", 2)
	require.NotContains(t, b.get("groups/g", "members.#.id"), evicted)
	require.Contains(t, b.send(200, "GET", "chart.html", ""), "a evicted")
	require.Regexp(t, "evicted.* on request", b.send(200, "GET", "timeline.txt", ""))
	require.Contains(t, b.send(409, "POST", "groups/g/offsets", `{"to":"earliest"}`), "stop the consumers")
}

func testOffsets(t *testing.T, b *broker) {
	const group = "groups/a%2F%22%5C%0Ab"
	b.post("topics/orders/records", `{"records":[{"partition":0,"value":1,"timestamp":1000},{"partition":0,"value":2,"timestamp":5000},{"partition":1,"value":3}]}`)
	for _, step := range [][2]string{
		{`{"to":"latest","topic":"orders"}`, "[2,1]"},
		{`{"to":"earliest"}`, "[0,0]"},
		{`{"to":"offset","offset":99,"topic":"orders","partition":1}`, "[0,1]"},
		{`{"to":"time","time":"1970-01-01T00:00:03Z"}`, "[1,0]"},
	} {
		require.Equal(t, step[1], b.post(group+"/offsets", step[0]).Get("offsets.#.committed").Raw, step[0])
	}
	require.Equal(t, "[2]", b.get("groups", "groups.#.lag"))
	b.send(200, "GET", group+"/wait/lag?max=2", "")
	b.send(409, "GET", group+"/wait/lag?max=1&timeout=1ms", "")
	require.Contains(t, b.send(200, "GET", "/metrics", ""), `fakekafka_group_lag{group="a/\"\\\nb",topic="orders",partition="0"} 1`+"\n")
}

func testSessions(t *testing.T, b *broker) {
	b.consume("g", "a")
	b.produceOrders(1, 10)
	b.awaitNoLag("g")
	id := b.get("sessions", `sessions.#(client_id=="a").id`)
	b.fails("wait/sessions-reopened", "", "no session was evicted")
	b.send(204, "DELETE", "sessions/"+id, "")
	b.send(404, "DELETE", "sessions/"+id, "")
	b.passes("wait/sessions-reopened", "")
	require.Contains(t, b.send(200, "GET", "/metrics", ""), `fakekafka_fetch_session_evictions_total{reason="forced"} 1`+"\n")
}

func testFaults(t *testing.T, b *broker) {
	producer := b.client(kgo.ClientID("p"), kgo.DefaultProduceTopic("orders"))
	produce := func() error { return producer.ProduceSync(t.Context(), kgo.StringRecord("v")).FirstErr() }
	b.post("faults", `{"api":"Produce","action":"drop","client":"other"}`)
	b.post("faults", `{"api":"Produce","action":"delay","delay":"1ms","times":1,"broker":1}`)
	id := b.post("faults", `{"api":"produce","action":"fail","error":"INVALID_RECORD","topic":"orders","after":1}`).Get("id").Raw
	require.NoError(t, produce())
	require.ErrorIs(t, produce(), kerr.InvalidRecord)
	require.Equal(t, "[0,1,1]", b.get("faults", "faults.#.count"))
	b.send(204, "DELETE", "faults/"+id, "")
	require.NoError(t, produce())
}

func testTimeline(t *testing.T, b *broker) {
	b.post("groups/a/offsets", `{"to":"latest","topic":"orders"}`)
	b.post("groups/b/offsets", `{"to":"latest","topic":"orders"}`)
	require.Equal(t, `["b","b"]`, b.get("timeline?group=b", `events.#(kind=="committed")#.group`))
	require.Equal(t, "[[1,2],3,true]", b.get("timeline?from=1&limit=2", "[events.#.sequence,next,more]"))
	require.Equal(t, "[[],false]", b.get("timeline?from="+b.get("cluster", "event_count"), "[events,more]"))
	require.Contains(t, b.send(200, "GET", "timeline.txt?group=a", ""), "committed")

	from := b.get("cluster", "event_count")
	b.post("clock/fast-forward", `{"duration":"41s"}`)
	for range 5 {
		b.post("groups/a/offsets", `{"to":"latest","topic":"orders"}`)
	}
	require.Equal(t, `["time moved","committed"]`, b.get("timeline?last=1&from="+from, "events.#.kind"))
	require.Equal(t, b.get("cluster", "event_count"), b.get("timeline?last=1", "next"))
	require.Regexp(t, `^.*\n.* earlier .* omitted\n.*41s.*\n$`, b.send(200, "GET", "timeline.txt?last=1", ""))
	b.send(400, "GET", "timeline?last=1&limit=1", "")
}

func testDiagnoses(t *testing.T, b *broker) {
	require.Equal(t, "[]", b.get("diagnoses", "diagnoses"))
	b.produceOversized("p")
	require.Equal(t, `["small"]`, b.get("diagnoses", "diagnoses.#.topic"))
	require.Contains(t, b.get("diagnoses", "diagnoses.0.message"), "max.message.bytes")
}

func (b *broker) produceOversized(client string) {
	b.post("topics", `{"name":"small","configs":{"max.message.bytes":"10"}}`)
	result := b.client(kgo.ClientID(client)).ProduceSync(b.t.Context(), &kgo.Record{Topic: "small"})
	require.ErrorIs(b.t, result.FirstErr(), kerr.MessageTooLarge)
}

func TestChartShowsOwnersAfterARestart(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	b := start(t, "-data-dir", dir, "-topic", "orders:2")
	consumer := b.consume("g", "a", kgo.InstanceID("a"), kgo.SessionTimeout(10*time.Minute))
	b.awaitStable("g", 1)
	consumer.Close() // a static member stays in the group
	b.stop()
	b = start(t, "-data-dir", dir)
	require.Equal(t, `[["a"],[[-1],[-1]]]`, b.get("groups/g/chart", "[members,lanes.#.periods.#.to]"))
}

func testInvalidRequests(t *testing.T, b *broker) {
	for _, c := range []struct {
		status                 int
		request, body, message string
	}{
		{404, "GET nothing", "", "openapi.yaml"},
		{404, "GET topics/order", "", `"orders"`},
		{404, "GET groups/g", "", "no group"},
		{404, "POST groups/g/members/m/evict", "", `"g"`},
		{404, "DELETE faults/1", "", "no fault"},
		{405, "GET groups/g/members/m/evict", "", "POST"},
		{409, "POST topics", `{"name":"orders"}`, "exists"},
		{400, "POST topics", `{"name":"a b"}`, "a b"},
		{400, "POST topics", `{"name":"t","partitions":1000000}`, "10000"},
		{400, "POST topics", `{"name":"t","partitions":"3"}`, "string for partitions"},
		{400, "POST topics", `{"name":"t","partition":3}`, "unknown field"},
		{400, "POST topics", `{"name":"t"}{}`, "more data"},
		{400, "POST topics", `{"name":`, "EOF"},
		{400, "POST topics/orders/records", `{}`, "no records"},
		{400, "POST topics/orders/records", `{"records":{}}`, "array"},
		{400, "POST topics/orders/records", `{"records":[{"value":1},{"value":1,"partition":2}]}`, "record 2"},
		{400, "POST topics/orders/records", `{"records":[{"vaule":1}]}`, "record 1"},
		{400, "GET topics/orders/records?limit=0", "", "from 1 to 1000"},
		{400, "GET topics/orders/records?partition=2", "", "from 0 to 1"},
		{400, "GET topics/orders/records?q=x", "", "unknown parameter"},
		{400, "GET topics/orders/records?cursor=x", "", "cursor"},
		{400, "GET topics/orders/records?time=noon", "", "RFC 3339"},
		{400, "GET topics/orders/records?time=1&offset=1", "", "either"},
		{400, "GET topics/orders/wait/records?count=0", "", "from 1 to 1000"},
		{400, "GET topics/orders/wait/records?order=newest", "", "unknown parameter"},
		{400, "GET topics/missing/wait/records?timeout=1h", "", "at most"},
		{404, "GET topics/order/configs", "", `"orders"`},
		{404, "GET topics/order/groups", "", `"orders"`},
		{404, "DELETE topics/order/records", "", `"orders"`},
		{404, "DELETE groups/g", "", "no group"},
		{404, "POST brokers/7/stop", "", "[1]"},
		{409, "POST brokers/1/start", "", "already running"},
		{400, "POST brokers/1/stop", `{"force":true}`, "unknown field"},
		{400, "GET groups/g/wait/stable", "", "members"},
		{400, "GET groups/g/wait/lag?timeout=1h", "", "at most"},
		{400, "POST groups/g/offsets", `{"to":"offset","topic":"orders"}`, "goes with"},
		{404, "POST groups/g/offsets", `{"to":"latest","topic":"orders","partition":2}`, "no partition 2"},
		{400, "POST clock/fast-forward", `{"duration":"46"}`, "46s"},
		{400, "POST faults", `{"api":"Consume","action":"drop"}`, "unknown API"},
		{400, "POST faults", `{"api":"Produce"}`, "action"},
		{400, "POST faults", `{"api":"Produce","action":"drop","times":0}`, "times must be"},
		{400, "POST faults", `{"api":"Produce","action":"fail","error":"REBALANCE_IN_PROGRESS"}`, "sends it anyway"},
	} {
		method, path, _ := strings.Cut(c.request, " ")
		assert.Contains(t, gjson.Get(b.send(c.status, method, path, c.body), "error").Str, c.message, c.request)
	}
	require.Equal(t, "[0]", b.get("topics", "topics.#.records"))
	require.Equal(t, "[]", b.get("faults", "faults"))
}
