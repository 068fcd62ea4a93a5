package web

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
)

// addFault returns the path of a new fault.
func (b *broker) addFault(rule string) string {
	b.t.Helper()
	return "faults/" + b.post("faults", rule).Get("id").Raw
}

func testHolds(t *testing.T, b *broker) {
	producer := b.client(kgo.DefaultProduceTopic("orders"), kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.ProduceRequestTimeout(longTimeout))
	for _, action := range []string{"hold", "hold_reply"} {
		hold := b.addFault(`{"api":"Produce","action":"` + action + `"}`)
		b.fails(hold+"/wait/held", "", "nothing is blocked")
		done := make(chan error, 1)
		producer.Produce(t.Context(), kgo.StringRecord(action), func(_ *kgo.Record, err error) { done <- err })
		require.Equal(t, "1", b.passes(hold+"/wait/held", "").Get("count").Raw)
		require.Equal(t, action == "hold_reply", b.get("topics/orders/records?search="+action, "records.#") == "1")
		require.Empty(t, done)
		b.send(204, "DELETE", hold, "")
		require.NoError(t, <-done)
		b.send(404, "GET", hold+"/wait/held", "")
	}
	for _, step := range []string{"JoinBarrier", "Sync"} { // one in the coordinator, and one request
		hold := b.addFault(`{"group":"` + step + `","step":"` + step + `","action":"hold"}`)
		b.fails(hold+"/wait/held", "", "nothing is blocked")
		b.send(400, "GET", hold+"/wait/count", "")
		b.consume(step, step)
		b.passes(hold+"/wait/held", "")
		b.fails("groups/"+step+"/wait/stable?members=1", "", step)
		b.send(204, "DELETE", hold, "")
		b.awaitStable(step, 1)
	}
	b.passes("check/faults", "")
}

func testUnusedRules(t *testing.T, b *broker) {
	b.addFault(`{"api":"DeleteTopics","action":"drop","optional":true}`)
	b.passes("check/faults", "")
	rule := b.addFault(`{"api":"Produce","action":"fail_reply","error":"INVALID_RECORD"}`)
	b.fails("check/faults", "", `^fault\(api="Produce", action="fail_reply", error="INVALID_RECORD"\) never acted on a request`)
	b.fails(rule+"/wait/count", "", "never acted")
	b.send(400, "GET", rule+"/wait/held", "")
	require.ErrorIs(t, b.client().ProduceSync(t.Context(), &kgo.Record{Topic: "orders"}).FirstErr(), kerr.InvalidRecord)
	require.Equal(t, "1", b.get("topics/orders", "records"))
	b.passes(rule+"/wait/count", "")
	b.fails(rule+"/wait/count?min=2", "", "to act on 2 requests")
	b.passes("check/faults", "")

	b.send(204, "DELETE", b.addFault(`{"api":"Produce","action":"drop","topic":"odrers"}`), "")
	b.addFault(`{"api":"DeleteGroups","action":"hold"}`)
	b.post("release", "{}")
	b.fails("check/faults", "", `there is no topic "odrers".*\nfault\(api="DeleteGroups", action="hold"\) never acted`)
	require.NotContains(t, b.send(409, "GET", "check/faults", ""), ".go:", "the location is not in the user's code")
}

func testDropOfAnUnknownClient(t *testing.T, b *broker) {
	b.send(200, "DELETE", "clients/worker/connections", "")
	failure := b.send(409, "GET", "check/faults", "")
	require.Contains(t, failure, "did nothing: no client of this client.id ever sent a request")
	require.NoError(t, b.client(kgo.ClientID("other")).Ping(t.Context()))
	require.Equal(t, failure, b.send(409, "GET", "check/faults", ""), "the helpers recognize an earlier test's failure by its text")
	require.NoError(t, b.client(kgo.ClientID("worker")).Ping(t.Context()))
	b.passes("check/faults", "")
}

func testEndingDelays(t *testing.T, b *broker) {
	rule, client := b.addFault(`{"api":"Produce","action":"delay","delay":"1h"}`), b.client()
	for i, end := range []func(){func() { b.send(204, "DELETE", "delays", "") }, func() { b.post("release", "{}") }} {
		client.Produce(t.Context(), &kgo.Record{Topic: "orders"}, nil)
		b.passes(fmt.Sprintf("%s/wait/count?min=%d", rule, i+1), "")
		require.Equal(t, fmt.Sprint(i), b.get("topics/orders", "records"))
		end()
		b.passes(fmt.Sprint("topics/orders/wait/records?count=", i+1), "")
	}
}

func testRelease(t *testing.T, b *broker) {
	b.consume("paused", "a")
	b.awaitStable("paused", 1)
	b.act("groups/paused/members/a/pause")
	b.addFault(`{"api":"Fetch","action":"drop"}`)
	b.addFault(`{"group":"idle","step":"Leave","action":"hold"}`)
	hold := b.addFault(`{"group":"held","step":"Join","action":"hold"}`)
	b.consume("held", "b")
	b.passes(hold+"/wait/held", "")
	b.produceOrders(1, 2)

	held := b.post("release", "{}").Get("still_held").Array()
	require.Len(t, held, 1)
	require.Contains(t, held[0].Str, `hold(group="held", step="Join") still holds`)
	require.Equal(t, "[]", b.get("faults", "faults"))
	require.Equal(t, "[]", b.get("cluster", "paused_clients"))
	b.awaitNoLag("paused")
	b.awaitNoLag("held")
	require.Equal(t, "[]", b.post("release", "{}").Get("still_held").Raw)
}
