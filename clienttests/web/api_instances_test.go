package web

import (
	"fmt"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// instance starts an instance, and returns the broker as that instance reaches it.
func (b *broker) instance(name string) *broker {
	b.t.Helper()
	own := *b
	own.bootstrap = b.post("instances/"+name, "{}").Get("bootstrap").Str
	return &own
}

// service starts consumers of the group billing that share a client ID.
func (b *broker) service(members int, opts ...kgo.Opt) (clients []*kgo.Client) {
	opts = append(opts, kgo.Balancers(kgo.RangeBalancer()), kgo.SessionTimeout(longTimeout))
	for range members {
		clients = append(clients, b.consume("billing", "kgo", opts...))
	}
	return clients
}

func (b *broker) stopInstance(name string, clients []*kgo.Client) {
	b.t.Helper()
	b.act("instances/" + name + "/stopping")
	for _, c := range clients {
		c.Close()
	}
	b.send(204, "DELETE", "instances/"+name+"/stopping", "")
}

func testInstanceStopsInOneRebalance(t *testing.T, b *broker) {
	b.act("groups/billing/lockstep")
	first := b.instance("a").service(3)
	b.instance("b").service(1)
	b.awaitStable("billing", 4)
	require.Equal(t, `["a","a","a","b"]`, b.get("groups/billing", "members.#.client_id"))
	require.Equal(t, "1", b.get("groups/billing", "epoch"))

	b.act("instances/a/stopping")
	first[0].Close()
	require.Equal(t, "4", b.get("groups/billing", "member_count"))
	b.stopInstance("a", first)
	b.awaitStable("billing", 1)
	require.Equal(t, "2", b.get("groups/billing", "epoch"))
	b.passes("groups/billing/check/owner?topic=orders&partition=0&member=b", "")
}

func testInstanceNameStandsForItsMembers(t *testing.T, b *broker) {
	b.act("groups/billing/lockstep")
	b.instance("a").service(2)
	b.awaitStable("billing", 2)
	b.passes("groups/billing/check/owner?topic=orders&partition=1&member=a", "")
	b.fails("groups/billing/check/owner?topic=orders&partition=1&member=b", "", "a#2 owns it")
	b.passes("groups/billing/check/assignment", `{"assignment":{"a":{"orders":[0,1]}}}`)
	b.fails("groups/billing/check/assignment", `{"assignment":{"a":{"orders":[0]}}}`, "its 2 members own orders 0 1")

	b.act("groups/billing/members/a/pause")
	require.Equal(t, "[true,true]", b.get("groups/billing", "members.#.paused"))
	b.act("groups/billing/members/a/evict")
	require.Equal(t, "0", b.get("groups/billing", "member_count"))
	b.act("groups/billing/members/a/resume")
	b.awaitStable("billing", 2)
}

func testEndOfAStopAppliesItsLeaves(t *testing.T, b *broker) {
	b.act("groups/billing/lockstep")
	clients := b.instance("a").service(3)
	b.awaitStable("billing", 3)
	b.stopInstance("a", clients[:1])
	require.Equal(t, "2", b.get("groups/billing", "member_count"))
	b.instance("a") // must not remove the members that still run
	b.awaitStable("billing", 2)
	require.NotContains(t, b.get("timeline", "events.#.kind"), "evicted")

	b.act("instances/a/stopping")
	clients[1].Close()
	b.post("release", "{}")
	require.Equal(t, "1", b.get("groups/billing", "member_count"))
}

func testInstanceRestarts(t *testing.T, b *broker) {
	a := b.instance("a")
	b.fails("wait/idle", "", `"a" is starting`)
	b.stopInstance("a", nil)
	b.assert(200, "0s", "wait/idle", "")

	// The address works after a stop, whether or not the test asks for it again.
	clients := a.service(2)
	b.awaitStable("billing", 2)
	require.Equal(t, a.bootstrap, b.instance("a").bootstrap)
	b.stopInstance("a", clients)
	b.assert(200, "0s", "wait/idle", "")
	b.assert(200, "0s", "groups/billing/wait/stable?members=0", "")

	require.Equal(t, a.bootstrap, b.instance("a").bootstrap)
	b.fails("wait/idle", "", `"a" is restarting.*billing`)
	a.service(2)
	b.awaitStable("billing", 2)
	b.passes("wait/idle", "")
}

// Kafka Streams, for example, closes without LeaveGroup.
func testRestartRemovesAMemberThatDidNotLeave(t *testing.T, b *broker) {
	client := b.instance("a").client()
	join := kmsg.NewPtrJoinGroupRequest()
	join.Group, join.ProtocolType, join.SessionTimeoutMillis = "billing", "other", int32(longTimeout.Milliseconds())
	join.RebalanceTimeoutMillis = join.SessionTimeoutMillis
	join.Protocols = []kmsg.JoinGroupRequestProtocol{{Name: "any"}}
	for range 2 { // the first response has the member ID
		response, err := join.RequestWith(t.Context(), client)
		require.NoError(t, err)
		join.MemberID = response.MemberID
	}
	b.stopInstance("a", []*kgo.Client{client})
	require.Equal(t, "1", b.get("groups/billing", "member_count"))
	b.instance("a")
	require.Equal(t, "0", b.get("groups/billing", "member_count"))
}

func testInstanceCrashes(t *testing.T, b *broker) {
	a := b.instance("a")
	a.service(2)
	b.awaitStable("billing", 2)
	b.act("instances/a/crash")
	b.act("instances/a/crash")
	b.stopInstance("a", nil)
	require.Equal(t, "2", b.get("groups/billing", "member_count"))

	again := b.instance("a")
	require.NotEqual(t, a.bootstrap, again.bootstrap)
	require.Equal(t, "0", b.get("groups/billing", "member_count"))
	again.service(1)
	b.awaitStable("billing", 1)

	b.instance("unused")
	b.act("instances/unused/crash")
	b.passes("wait/idle", "")
}

func testCrashWithoutAConnection(t *testing.T, b *broker) {
	b.instance("a")
	b.service(1)
	b.awaitStable("billing", 1)
	b.act("instances/a/crash")
	b.act("instances/a/crash")
	b.fails("check/faults", "", `^the crash of process "a" cut nothing off[^\n]*the instance's own bootstrap address[^\n]*$`)

	again := b.instance("a")
	b.fails("check/faults", "", "cut nothing off")
	require.NoError(t, again.client().ProduceSync(t.Context(), &kgo.Record{Topic: "orders"}).FirstErr())
	b.passes("check/faults", "")
}

func testInvalidInstances(t *testing.T, b *broker) {
	for _, name := range []string{"a%00", "a%0A", "%FF", strings.Repeat("n", 256)} {
		require.Contains(t, b.send(400, "POST", "instances/"+name, "{}"), "at most 255 bytes")
	}
	b.send(400, "POST", "instances/a", `{"name":"b"}`)
	require.Contains(t, b.send(404, "POST", "instances/a/crash", "{}"), `no instance \"a\"`)
	b.send(404, "POST", "instances/a/stopping", "{}")
	b.send(404, "DELETE", "instances/a/stopping", "")
	require.Equal(t, "ü b", b.post("instances/%C3%BC%20b", "{}").Get("name").Str)
	for i := range 255 {
		b.instance(fmt.Sprint(i))
	}
	require.Contains(t, b.send(409, "POST", "instances/more", "{}"), "256 instances")
	b.instance("0")

	b.act("reset")
	b.send(404, "POST", "instances/0/crash", "{}")
	b.assert(200, "0s", "wait/idle", "")
	b.instance("more")
}

func testExpectMembers(t *testing.T, b *broker) {
	for _, body := range []string{`{}`, `{"members":0}`, `{"members":"2"}`, `{"members":4294967297}`} {
		b.send(400, "POST", "groups/billing/expect-members", body)
	}
	b.act("groups/billing/lockstep")
	b.consume("billing", "a")
	b.passes("wait/requests?api=JoinGroup&client=a", "")
	b.awaitWaiting(`[{"client_id":"a","group":"billing"}]`)
	b.send(204, "POST", "groups/billing/expect-members", `{"members":1}`)
	b.passes("wait/requests?api=SyncGroup&client=a", "")
	require.Equal(t, "[]", b.get("cluster", "waiting_clients"))
}

func testAdmit(t *testing.T, b *broker) {
	for _, body := range []string{`{}`, `{"names":[]}`, `{"names":[""]}`, `{"names":"b"}`} {
		b.send(400, "POST", "groups/billing/admit", body)
	}
	require.Contains(t, b.send(409, "POST", "groups/billing/admit", `{"names":["b"]}`), "lockstep")
	b.act("groups/billing/lockstep")
	b.instance("a").service(2)
	b.send(204, "POST", "groups/billing/admit", `{"names":["b"]}`)
	b.instance("b").service(2)
	b.awaitStable("billing", 2)
	require.Equal(t, `["b","b"]`, b.get("groups/billing", "members.#.client_id"))
}

func testRestartedInstancePrecedesAReturningClient(t *testing.T, b *broker) {
	b.act("groups/billing/lockstep")
	b.instance("a").service(1)
	clients := b.instance("b").service(1)
	b.instance("c").service(1)
	b.awaitStable("billing", 3)
	b.stopInstance("b", clients)
	b.awaitStable("billing", 2)

	b.act("groups/billing/members/a/evict")
	b.awaitStable("billing", 1)
	b.awaitWaiting(`[{"client_id":"a","group":"billing"}]`)
	again := b.instance("b")
	b.send(204, "POST", "groups/billing/expect-members", `{"members":2}`)
	time.Sleep(600 * time.Millisecond) // the instance starts more slowly than the 300 ms for an unknown client
	again.service(1)
	b.awaitStable("billing", 2)
	require.Equal(t, `["c","b"]`, b.get("groups/billing", "members.#.client_id"))
}

func testStoppedInstanceDelaysNoReturningClient(t *testing.T, b *broker) {
	b.act("groups/billing/lockstep")
	b.instance("a").service(1)
	b.awaitStable("billing", 1)
	b.instance("b")
	b.stopInstance("b", nil)
	b.act("groups/billing/members/a/evict")
	b.awaitStable("billing", 0)
	b.awaitStable("billing", 1)
	require.NotContains(t, b.send(200, "GET", "timeline.txt", ""), "was awaited")
}

// awaitWaiting waits until lockstep keeps exactly these clients out.
func (b *broker) awaitWaiting(want string) {
	b.t.Helper()
	for deadline := time.Now().Add(time.Minute); b.get("cluster", "waiting_clients") != want; time.Sleep(10 * time.Millisecond) {
		require.True(b.t, time.Now().Before(deadline), "waiting: %s", b.get("cluster", "waiting_clients"))
	}
}

func TestInstanceAdvertisesItsOwnAddressesOnEveryBroker(t *testing.T) {
	b := start(t, "-brokers", "3", "-data-dir", t.TempDir())
	a := b.instance("a")
	response, err := kmsg.NewPtrMetadataRequest().RequestWith(t.Context(), a.client())
	require.NoError(t, err)
	var advertised []string
	for _, broker := range response.Brokers {
		advertised = append(advertised, net.JoinHostPort(broker.Host, fmt.Sprint(broker.Port)))
		require.NotContains(t, b.get("cluster", "brokers"), quote(advertised[len(advertised)-1]))
	}
	require.Len(t, advertised, 3)
	require.ElementsMatch(t, strings.Split(a.bootstrap, ","), advertised)
}

func TestPageShowsWhoWaitsInLockstep(t *testing.T) {
	b := start(t, "-topic", "orders:2")
	b.act("groups/billing/lockstep")
	b.consume("billing", markup)
	p := open(t, b.pageURL)
	p.awaitText("Waiting to enter billing: " + markup + ".")
	p.requireOnlyText()
	p.visit("groups", "No groups yet", "Waiting to enter billing: "+markup+".")

	b.awaitStable("billing", 1)
	p.await(`!document.body.innerText.includes("Waiting to enter")`)
	b.consume("billing", "worker-2")
	p.visit("groups?name=billing", "Members", "Waiting to enter billing: worker-2.")
	p.screenshot("waiting")
}
