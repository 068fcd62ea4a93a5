package api

import (
	"context"
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// routed lists the controls and assertions of the Go API, as TYPE.METHOD, by their routes under /api/v1/.
var routed = map[string]string{
	"POST clock/fast-forward":                   "Cluster.FastForward",
	"POST release":                              "Cluster.ReleaseAll",
	"DELETE clients/{client}/connections":       "Cluster.DropConnections",
	"GET wait/idle":                             "Cluster.AwaitIdle",
	"GET wait/requests":                         "RequestQuery.AwaitCount RequestQuery.Broker RequestQuery.From RequestQuery.Group",
	"POST brokers/{id}/stop":                    "BrokerHandle.Stop BrokerHandle.Kill",
	"POST brokers/{id}/start":                   "BrokerHandle.Start",
	"DELETE sessions":                           "FetchSessions.EvictAll",
	"DELETE sessions/{id}":                      "FetchSessions.Evict",
	"GET wait/sessions-reopened":                "FetchSessions.AwaitReopened",
	"GET transactions/{transaction}/wait/state": "TransactionHandle.AwaitState",

	"POST instances/{instance}":          "App.Restart",
	"POST instances/{instance}/stopping": "App.Stop",
	"POST instances/{instance}/crash":    "App.Crash Process.Crash",

	"POST faults": `Group.Hold FaultRule.Delay FaultRule.Drop FaultRule.Fail FaultRule.FailReply FaultRule.Hold
		FaultRule.HoldReply FaultRule.LoseReply FaultRule.After FaultRule.Broker FaultRule.Forced FaultRule.From
		FaultRule.Group FaultRule.Optional FaultRule.Partition FaultRule.Times FaultRule.Topic`,
	"DELETE faults/{id}":         "FaultRule.Remove Hold.Release",
	"GET faults/{id}/wait/count": "FaultRule.AwaitCount",
	"GET faults/{id}/wait/held":  "Hold.Await",

	"POST topics":                       "TopicHandle.Create",
	"DELETE topics/{topic}":             "TopicHandle.Delete",
	"POST topics/{topic}/partitions":    "TopicHandle.AddPartitions",
	"POST topics/{topic}/leader":        "TopicHandle.MoveLeader",
	"POST topics/{topic}/configs":       "TopicHandle.SetConfig",
	"POST topics/{topic}/compact":       "TopicHandle.Compact",
	"POST topics/{topic}/records":       "TopicHandle.Produce TopicHandle.Load",
	"POST topics/{topic}/wait/matches":  "TopicHandle.AwaitRecords TopicHandle.AwaitMatches TopicHandle.AwaitCount",
	"POST topics/{topic}/check/matches": "TopicHandle.RequireRecords",
	"GET topics/{topic}/check/no-more":  "TopicHandle.RequireNoMore",

	"POST groups/{group}/members/{member}/pause":  "MemberHandle.Pause",
	"POST groups/{group}/members/{member}/resume": "MemberHandle.Resume",
	"POST groups/{group}/members/{member}/evict":  "MemberHandle.Evict Process.Evict",
	"POST groups/{group}/members/{member}/fence":  "MemberHandle.Fence",

	"POST groups/{group}/admit":              "Group.Admit",
	"POST groups/{group}/coordinator":        "Group.MoveCoordinator",
	"POST groups/{group}/expect-members":     "Group.ExpectMembers",
	"POST groups/{group}/handled":            "Group.MarkHandled",
	"POST groups/{group}/lockstep":           "Group.Lockstep",
	"POST groups/{group}/offsets":            "Group.SetCommitted",
	"POST groups/{group}/rebalance":          "Group.Rebalance",
	"POST groups/{group}/reload-coordinator": "Group.ReloadCoordinator",

	"GET groups/{group}/wait/acknowledged":   "Group.AwaitAcknowledged",
	"GET groups/{group}/wait/acquired":       "Group.AwaitAcquired",
	"GET groups/{group}/wait/archived":       "Group.AwaitArchived",
	"POST groups/{group}/wait/assignment":    "Group.AwaitAssignment",
	"GET groups/{group}/wait/balanced":       "Group.AwaitBalanced",
	"GET groups/{group}/wait/committed":      "Group.AwaitCommitted",
	"GET groups/{group}/wait/delivery-count": "Group.AwaitDeliveryCount",
	"GET groups/{group}/wait/fetching":       "Group.AwaitFetching",
	"GET groups/{group}/wait/lag":            "Group.AwaitLag",
	"GET groups/{group}/wait/owner":          "Group.AwaitOwner",
	"GET groups/{group}/wait/stable":         "Group.AwaitStable",

	"GET groups/{group}/check/acknowledged":     "Group.RequireAcknowledged",
	"GET groups/{group}/check/archived":         "Group.RequireArchived",
	"POST groups/{group}/check/assignment":      "Group.RequireAssignment",
	"GET groups/{group}/check/balanced":         "Group.RequireBalanced",
	"GET groups/{group}/check/committed":        "Group.RequireCommitted",
	"GET groups/{group}/check/delivery-count":   "Group.RequireDeliveryCount",
	"GET groups/{group}/check/handled":          "Group.RequireHandled",
	"GET groups/{group}/check/handled-once":     "Group.RequireHandledOnce",
	"GET groups/{group}/check/lag":              "Group.RequireLag",
	"GET groups/{group}/check/left":             "Group.RequireLeft",
	"GET groups/{group}/check/no-double-owner":  "Group.RequireNoDoubleOwner",
	"GET groups/{group}/check/nothing-archived": "Group.RequireNothingArchived",
	"GET groups/{group}/check/nothing-skipped":  "Group.RequireNothingSkipped",
	"GET groups/{group}/check/owner":            "Group.RequireOwner",
	"GET groups/{group}/check/safe-commits":     "Group.RequireSafeCommits",
	"GET groups/{group}/check/sticky":           "Group.RequireSticky",
}

// unrouted lists the other controls and assertions by the reason why they have no route.
var unrouted = map[string]string{
	"it takes a Go function": `FaultRule.Before FaultRule.Edit FaultRule.Handle FaultRule.Observe FaultRule.Reply
		FaultRule.Rewrite FaultRule.When Process.Cleanup Process.Step`,
	"the remote test runs its own processes, and gives each an instance": "Cluster.Go Cluster.Exec App.AwaitExit App.StopSignal",
	"the command owns the cluster, and a reset separates its tests":      "Cluster.Close Cluster.Scope",
	"it uses the broker's files, as the flags -load and -tls do":         "TopicHandle.LoadFile Cluster.WriteTLSFiles",

	"a stop and a start of the broker replace it":           "BrokerHandle.Restart BrokerHandle.RestartAfter",
	"a fast-forward runs the timers that it replaces":       "TopicHandle.ApplyRetention Process.Expire TransactionHandle.Abort TransactionHandle.Expire",
	"the members of a stopping instance leave together":     "Group.LeaveTogether",
	"a second producer with the transactional ID does this": "TransactionHandle.Fence",
	"Kafka's admin client does this":                        "Cluster.CreateACLs Cluster.DeleteACLs Group.SetConfig TopicHandle.DeleteRecords",

	"scripted members are Go objects; a remote test starts a client instead": `Cluster.Join
		Cluster.JoinAll ScriptedMember.Ask ScriptedMember.AwaitOwned ScriptedMember.ComeBack ScriptedMember.Commit
		ScriptedMember.FallSilent ScriptedMember.Heartbeat ScriptedMember.JoinGroup ScriptedMember.Leave
		ScriptedMember.LeaveForAWhile ScriptedMember.RefuseRevoke ScriptedMember.Speak ScriptedMember.SyncGroup`,
	"it changes the addresses that the command has given to the test": `Cluster.AddBroker Cluster.AddBrokerInRack
		BrokerHandle.Add BrokerHandle.Remove BrokerHandle.RestartAtNewAddress`,
	"rules that delay, drop or hold requests cover the common network faults": `
		BrokerHandle.Bandwidth BrokerHandle.Latency BrokerHandle.Isolate BrokerHandle.Heal`,
	"faults of replication are not among the core controls": `TopicHandle.BumpLeaderEpoch
		ReplicaHandle.Corrupt ReplicaHandle.DropFromISR ReplicaHandle.ElectUnclean ReplicaHandle.ElectUncleanAt
		ReplicaHandle.Repair ReplicaHandle.Resume ReplicaHandle.Stall`,
	"changes of credentials are not among the core controls": `Cluster.ExpireCertificate
		Cluster.RotateCertificate Cluster.ServeCertificate UserHandle.ExpireSessions UserHandle.Revoke UserHandle.SetPassword`,
}

// passive lists, by type, the methods that neither control nor assert. They read state or return a handle.
var passive = map[string]string{
	"App":          "Err Process",
	"BrokerHandle": "Addr ID",
	"Cluster": `ACLs Addrs Bootstrap Broker ClientConfig ClientTLS ClientTLSFor ClusterID Diagnoses Events FetchSessions
		Group Groups InMemory IsReal Listener Listeners Name NodeIDs Now On PausedClients Prefix Requests RequiredACLs
		RequiresAuthentication StartedAt TLSDialer Timeline Topic Topics Transaction User`,
	"FaultRule":     "Count Err",
	"FetchSessions": "List Stats",
	"Group": `ArchivedRecords Assignment Committed Coordinator Delivery DoubleOwners History ID Interruptions Lag
		LagByPartition Member Moved Only Owner Skipped State Timeline UnsafeCommits`,
	"Hold":           "Err Name",
	"MemberHandle":   "State",
	"Process":        "Addrs Bootstrap ClientConfig Context Incarnation Name Stopping",
	"RequestQuery":   "Count List",
	"ScriptedMember": "Epoch Err ID Owned",
	"TopicHandle": `Decode Describe Dump EndOffset Followers ISR Leader LoadFormat LogStart Name OffsetAt Partitions
		ReadCommitted ReadUncommitted Records Replica Scan ScanBackward`,
	"TransactionHandle": "Coordinator State",
}

func TestEveryControlAndAssertionHasARouteOrAReason(t *testing.T) {
	var listed []string
	routes := slices.Collect(maps.Keys(new(server).routes()))
	for route, methods := range routed {
		assert.Contains(t, routes, strings.Replace(route, " ", " /api/v1/", 1))
		listed = append(listed, strings.Fields(methods)...)
	}
	for _, methods := range unrouted {
		listed = append(listed, strings.Fields(methods)...)
	}
	for handle, methods := range passive {
		for method := range strings.FieldsSeq(methods) {
			listed = append(listed, handle+"."+method)
		}
	}
	assert.ElementsMatch(t, methodsOfHandles(), listed, "list each method once: in routed, unrouted or passive")
}

// methodsOfHandles returns TYPE.METHOD for Cluster and for each handle that its methods lead to. It
// omits the methods that take a context. They dial, or are the context form of a wait.
func methodsOfHandles() (names []string) {
	handles := []reflect.Type{reflect.TypeFor[*fakekafka.Cluster]()}
	for i := 0; i < len(handles); i++ {
		for method := range handles[i].Methods() {
			if !slices.Contains(slices.Collect(method.Type.Ins()), reflect.TypeFor[context.Context]()) {
				names = append(names, handles[i].Elem().Name()+"."+method.Name)
			}
			for result := range method.Type.Outs() {
				if result.Kind() == reflect.Slice {
					result = result.Elem()
				}
				isHandle := result.Kind() == reflect.Pointer && result.Elem().PkgPath() == handles[0].Elem().PkgPath()
				if isHandle && !slices.Contains(handles, result) {
					handles = append(handles, result)
				}
			}
		}
	}
	return names
}
