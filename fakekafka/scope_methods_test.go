package fakekafka_test

import (
	"reflect"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	fk "github.com/fakekafka/fakekafka/fakekafka"
)

// scopeMethods lists the methods that are confined to their scope, and those that are shared.
var scopeMethods = map[any]struct{ confined, shared string }{
	(*fk.Cluster)(nil): {
		confined: `AwaitIdle Close CreateACLs DeleteACLs Diagnoses DropConnections Exec FetchSessions Go Group Groups Idle Join
			JoinAll Name On PausedClients Prefix ReleaseAll Requests Scope Timeline Topic Topics Transaction`,
		shared: `ACLs AddBroker AddBrokerInRack Addrs Bootstrap Broker ClientConfig ClientTLS ClientTLSFor ClusterID DialContext Events
			ExpireCertificate FastForward InMemory IsReal Listener Listeners NodeIDs Now RequiredACLs RequiresAuthentication
			RotateCertificate ServeCertificate StartedAt TLSDialer User WriteTLSFiles`,
	},
	(*fk.FetchSessions)(nil): {confined: "AwaitReopened Evict EvictAll List Reopened", shared: "Stats"},
	(*fk.MemberHandle)(nil):  {confined: "Evict Fence Pause Resume State"},
}

// A new method must be confined to its scope and tested, or listed as shared here.
// docs/shared-clusters.md says which kinds of method are shared.
func TestEveryMethodIsClassifiedForScopes(t *testing.T) {
	t.Parallel()
	for handle, methods := range scopeMethods {
		var names []string
		typ := reflect.TypeOf(handle)
		for i := range typ.NumMethod() {
			names = append(names, typ.Method(i).Name)
		}
		require.ElementsMatch(t, strings.Fields(methods.confined+" "+methods.shared), names, typ.String())
	}
}
