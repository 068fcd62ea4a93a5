package web

import (
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

func (b *broker) expectThree(group string) {
	b.t.Helper()
	b.send(204, "POST", "groups/"+group+"/expect-members", `{"members":3}`)
}

func (b *broker) expected(group string) string {
	b.t.Helper()
	return b.get("groups/"+group+"/expect-members", "members")
}

// awaitAlone waits for a group of one. An expectation that reached its limit would also lead to that.
func (b *broker) awaitAlone(group string) {
	b.t.Helper()
	b.awaitStable(group, 1)
	require.NotContains(b.t, b.get("timeline", "events.#.kind"), "expectation missed")
}

func TestEndingAnExpectation(t *testing.T) {
	ends := map[string]func(*broker){
		"release": func(b *broker) { b.post("release", "{}") },
		"delete":  func(b *broker) { b.send(204, "DELETE", "groups/billing/expect-members", "") },
	}
	scenarios := map[string]func(b *broker, end func(*broker)){
		"before the first join": func(b *broker, end func(*broker)) {
			end(b)
			b.consume("billing", "a")
		},
		"classic member waits": func(b *broker, end func(*broker)) {
			b.consume("billing", "a")
			b.passes("wait/requests?api=JoinGroup&min=2", "") // the first only gets a member ID
			end(b)
		},
		"KIP-848 member waits": func(b *broker, end func(*broker)) {
			b.consume("billing", "a", kgo.ServerSideBalancer())
			b.passes("wait/requests?api=ConsumerGroupHeartbeat", "")
			end(b)
		},
		"share member waits": func(b *broker, end func(*broker)) {
			b.client(kgo.ShareGroup("billing"), kgo.ConsumeTopics("orders"))
			b.passes("wait/requests?api=ShareGroupHeartbeat", "")
			end(b)
		},
		"coordinator is stopped": func(b *broker, end func(*broker)) {
			b.act("brokers/1/stop")
			end(b)
			b.act("brokers/1/start")
			b.consume("billing", "a")
		},
	}
	for route, end := range ends {
		for name, scenario := range scenarios {
			t.Run(route+"/"+name, func(t *testing.T) {
				t.Parallel()
				b := start(t, "-topic", "orders:2")
				b.expectThree("billing")
				scenario(b, end)
				b.awaitAlone("billing")
				require.Equal(t, "0", b.expected("billing"))
			})
		}
	}
}

func testDeletingAnExpectationKeepsOtherControls(t *testing.T, b *broker) {
	b.send(204, "DELETE", "groups/unknown/expect-members", "")
	b.expectThree("audit")
	b.act("groups/billing/lockstep")
	b.send(204, "POST", "groups/billing/expect-members", `{"members":1}`)
	require.Equal(t, "1", b.expected("billing"))

	b.send(204, "DELETE", "groups/billing/expect-members", "")
	require.Equal(t, "0", b.expected("billing"))
	require.Equal(t, "3", b.expected("audit"))
	b.consume("billing", "a")
	b.awaitWaiting(`[{"client_id":"a","group":"billing"}]`)
	b.awaitAlone("billing")
}

func TestExpectMembersInPlaceOfLockstep(t *testing.T) {
	b := start(t, "-topic", "orders:2")
	_, err := b.client().Request(t.Context(), &kmsg.AlterShareGroupOffsetsRequest{GroupID: "queue"})
	require.NoError(t, err)
	require.Contains(t, b.send(409, "POST", "groups/queue/lockstep", "{}"), "POST expect-members")

	b.expectThree("queue")
	for range 3 {
		b.client(kgo.ShareGroup("queue"), kgo.ConsumeTopics("orders"))
	}
	b.awaitStable("queue", 3)
	require.Contains(t, b.send(200, "GET", "timeline.txt", ""), "3 of 3 expected members")
	require.Equal(t, "0", b.expected("queue"))
}
