package fault

import (
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

func TestRuleCountsOnlyMatchingRequests(t *testing.T) {
	e := eventloop.NewEnv(eventloop.Options{})
	in := New(Deps{Env: e, Meta: new(metadata.Store), Journal: journal.New(e, 0)})
	code := wire.NotCoordinator
	rule := &Rule{Key: wire.Heartbeat, Partition: -1, Group: "g", After: 1, Times: 2, Action: Action{Fail: &code}}
	in.AddRule(rule)
	var got []wire.Code
	for _, group := range []string{"other", "g", "g", "other", "g", "g"} {
		r := &transport.Request{Key: wire.Heartbeat, NodeID: 1, Session: &transport.Session{}, Body: &kmsg.HeartbeatRequest{Group: group}}
		resp, err := in.Inject(r, func(r *transport.Request) (protocol.Response, error) { return r.Body.ResponseKind(), nil })
		require.NoError(t, err)
		got = append(got, wire.Code(resp.(*kmsg.HeartbeatResponse).ErrorCode))
	}
	require.Equal(t, []wire.Code{0, 0, code, 0, code, 0}, got)
	require.Equal(t, 2, rule.Acted())
}

func TestGroupOnlyPauseLetsFetchesThrough(t *testing.T) {
	in := New(Deps{})
	in.pauses.add(&pause{client: "a", groupOnly: true, gate: in.NewGate("pause")})
	require.True(t, in.Paused("a", "", 1, wire.Heartbeat))
	require.False(t, in.Paused("a", "", 1, wire.Fetch))
	require.False(t, in.Paused("b", "", 1, wire.Heartbeat))
}
