package fault

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

func TestLastFaultIgnoresOtherScopes(t *testing.T) {
	var in Injector
	for client, scope := range map[string]string{"scoped": "scope1-", "unknown": ""} {
		r := &transport.Request{Key: wire.Heartbeat, ClientID: client, Session: &transport.Session{}}
		r.Session.SetScope(scope)
		in.affected.note(r)
	}
	require.NotZero(t, in.LastFault("scope1-", "scoped"))
	require.NotZero(t, in.LastFault("", "scoped"))
	require.Zero(t, in.LastFault("scope2-", "scoped"))
	require.NotZero(t, in.LastFault("scope2-", "unknown"))
}
