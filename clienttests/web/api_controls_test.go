package web

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/tidwall/gjson"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

func testFence(t *testing.T, b *broker) {
	b.consume("g", "a")
	b.awaitStable("g", 1)
	fenced := b.get("groups/g", "members.0.id")
	b.send(404, "POST", "groups/g/members/b/fence", "")
	b.send(400, "POST", "groups/g/members/a/fence", `{"scope":"group"}`)
	b.act("groups/g/members/a/fence")
	b.awaitStable("g", 1)
	require.NotEqual(t, fenced, b.get("groups/g", "members.0.id"))
	require.Contains(t, b.get("timeline?group=g", "events.#.kind"), "fenced")
}

func testMoveCoordinator(t *testing.T) {
	t.Parallel()
	b := start(t, "-brokers", "2")
	const path = "groups/g/coordinator"
	client := b.client()
	for _, coordinator := range []int32{1, 2, 2, 1} {
		b.send(204, "POST", path, fmt.Sprintf(`{"broker":%d}`, coordinator))
		request := kmsg.FindCoordinatorRequest{CoordinatorKeys: []string{"g"}}
		response, err := request.RequestWith(t.Context(), client.Broker(1))
		require.NoError(t, err)
		require.Equal(t, coordinator, response.Coordinators[0].NodeID)
	}
	for body, want := range map[string]string{
		`{}`:                    "required",
		`{"broker":3}`:          "no broker 3",
		`{"broker":4294967297}`: "broker",
	} {
		require.Contains(t, b.send(400, "POST", path, body), want)
	}
	b.act("brokers/2/stop")
	require.Contains(t, b.send(409, "POST", path, `{"broker":2}`), "not running")
}

func testReloadCoordinator(t *testing.T, b *broker) {
	const path = "groups/g/reload-coordinator"
	b.send(400, "POST", path, `{"broker":1}`)
	b.act("brokers/1/stop")
	require.Contains(t, b.send(409, "POST", path, ""), "no group has a coordinator")
	b.act("brokers/1/start")

	hold := b.addFault(`{"group":"g","step":"JoinBarrier","action":"hold"}`)
	join := kmsg.NewPtrJoinGroupRequest()
	join.Group, join.InstanceID = "g", kmsg.StringPtr("static") // a static member joins with its first request
	join.SessionTimeoutMillis = int32(longTimeout.Milliseconds())
	join.RebalanceTimeoutMillis = join.SessionTimeoutMillis
	join.ProtocolType, join.Protocols = "test", []kmsg.JoinGroupRequestProtocol{{Name: "test"}}
	coordinator, joined := b.client().SeedBrokers()[0], make(chan error, 1)
	go func() {
		response, err := join.RequestWith(t.Context(), coordinator)
		if err == nil {
			err = kerr.ErrorForCode(response.ErrorCode)
		}
		joined <- err
	}()
	b.passes(hold+"/wait/held", "")
	b.act(path)
	require.ErrorIs(t, <-joined, kerr.NotCoordinator)
}

func testDropConnections(t *testing.T, b *broker) {
	for _, name := range []string{"a/b", "other"} {
		require.NoError(t, b.client(kgo.ClientID(name)).Ping(t.Context()))
	}
	drop := func(client string) string { return b.send(200, "DELETE", "clients/"+client+"/connections", "") }
	require.JSONEq(t, `{"dropped":1}`, drop("a%2Fb"))
	require.JSONEq(t, `{"dropped":0}`, drop("a%2Fb"))
	require.JSONEq(t, `{"dropped":0}`, drop("unknown"))
	require.JSONEq(t, `{"dropped":1}`, drop("other"))
	b.send(400, "DELETE", "clients/"+strings.Repeat("a", 1<<15)+"/connections", "")
}

func testEvictAllSessions(t *testing.T, b *broker) {
	require.JSONEq(t, `{"evicted":0}`, b.send(200, "DELETE", "sessions", ""))
	b.fails("wait/sessions-reopened", "", "no session was evicted")
	for _, name := range []string{"a", "b"} {
		b.consume(name, name)
		b.passes("groups/"+name+"/wait/fetching", "")
	}
	b.send(404, "DELETE", "sessions/", "") // an empty ID does not mean all
	evicted := gjson.Get(b.send(200, "DELETE", "sessions", ""), "evicted").Int()
	require.GreaterOrEqual(t, evicted, int64(2)) // a client may have abandoned a session
	b.passes("wait/sessions-reopened", "")
}

func testCommitted(t *testing.T, b *broker) {
	const path = "groups/g/committed?topic=old&partition="
	require.JSONEq(t, `{"offset":null}`, b.send(200, "GET", path+"0", ""))
	b.post("topics", `{"name":"old","partitions":2}`)
	b.post("topics/old/records", `{"records":[{"partition":0,"value":"v"}]}`)
	b.post("groups/g/offsets", `{"to":"latest","topic":"old","partition":0}`)
	b.consume("g", "a") // it subscribes only to orders
	b.awaitStable("g", 1)
	require.JSONEq(t, `{"offset":1}`, b.send(200, "GET", path+"0", ""))
	require.JSONEq(t, `{"offset":null}`, b.send(200, "GET", path+"1", ""))
	require.Contains(t, b.send(400, "GET", path, ""), "partition is required")
	b.act("brokers/1/stop")
	require.Contains(t, b.send(409, "GET", path+"0", ""), "not running")
	b.act("brokers/1/start") // so that the consumer can leave
}
