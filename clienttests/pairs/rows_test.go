//go:build long

package pairs

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/testkit/testcache"
)

// variants maps a control to the row that covers it. Both reach the broker in the same way.
var variants = map[string]string{
	"Cluster.AddBroker": "BrokerHandle.Add", "Cluster.AddBrokerInRack": "BrokerHandle.Add",
	"Cluster.ExpireCertificate": "Cluster.RotateCertificate", "Cluster.ServeCertificate": "Cluster.RotateCertificate",
	"Cluster.Go": "App.Restart", "Cluster.Exec": "App.Restart", "Process.Crash": "App.Crash",
	"Cluster.JoinAll":     "Cluster.Join",
	"FetchSessions.Evict": "FetchSessions.EvictAll",
	"TopicHandle.Load":    "TopicHandle.Produce", "TopicHandle.LoadFile": "TopicHandle.Produce",
	"ReplicaHandle.ElectUncleanAt": "ReplicaHandle.ElectUnclean",
	"FaultRule.Before":             "FaultRule.Fail", "FaultRule.Delay": "FaultRule.Fail", "FaultRule.Drop": "FaultRule.Fail",
	"FaultRule.Edit": "FaultRule.Fail", "FaultRule.FailReply": "FaultRule.Fail", "FaultRule.Handle": "FaultRule.Fail",
	"FaultRule.Observe": "FaultRule.Fail", "FaultRule.Reply": "FaultRule.Fail", "FaultRule.Rewrite": "FaultRule.Fail",
}

// noControls lists the methods that change nothing on a running broker, or act as a client. A type
// without a list has no control at all. Methods whose names start with Await or Require are left out.
var noControls = map[string]string{
	"ACL": "", "ACLList": "", "ACLOperation": "", "ACLResource": "", "API": "", "Call": "", "ClientConfig": "", "ErrorCode": "",
	"Interruption": "", "ListenerInfo": "", "Program": "", "Record": "", "RequestQuery": "", "ScriptedMember": "",

	"App":          "Err Exited Process StopSignal",
	"BrokerHandle": "Addr ID",
	"Cluster": `ACLs Addrs Bootstrap Broker ClientConfig ClientTLS ClientTLSFor Close ClusterID Diagnoses DialContext Events
		FetchSessions Group Groups Idle InMemory IsReal Listener Listeners Name NodeIDs Now On PausedClients Prefix Requests
		Scope StartedAt TLSDialer Timeline Topic Topics Transaction User WriteTLSFiles`,
	"FaultRule":     "After Broker Count Counted Err Forced From Group Optional Partition Times Topic When",
	"FetchSessions": "List Reopened Stats",
	"Group": `ArchivedRecords Assigned Assignment Balanced Committed CommittedAt Coordinator DeliveredAs Delivery DeliveryCountAtLeast
		DoubleOwners Fetching History ID Interruptions Lag LagAtMost LagByPartition MarkHandled Member Moved Only Owned Owner
		Skipped Stable State Timeline UnsafeCommits`,
	"Hold":         "Err Name Reached",
	"MemberHandle": "State",
	"Process":      "Addrs Bootstrap Cleanup ClientConfig Context DialContext Incarnation Name Step Stopping",
	"TopicHandle": `Decode Describe Dump EndOffset Followers Has ISR Leader LoadFormat LogStart Name OffsetAt Partitions
		ReadCommitted ReadUncommitted Records Replica Scan ScanBackward Take`,
	"TransactionHandle": "Coordinator State",
}

func TestEveryControlHasARow(t *testing.T) {
	rows := map[string]bool{}
	for _, p := range allPairs() {
		rows[p.first.name] = true
	}
	methods := exportedMethods(t)
	for _, name := range methods {
		typ, method, _ := strings.Cut(name, ".")
		list, isListed := noControls[typ]
		isWait := strings.HasPrefix(method, "Await") || strings.HasPrefix(method, "Require")
		isNoControl := isWait || (isListed && list == "") || slices.Contains(strings.Fields(list), method)
		if !isNoControl && !rows[name] && !rows[variants[name]] {
			t.Errorf("%s has no row; add it to controls, or to noControls if it changes nothing on a broker", name)
		}
	}
	for _, c := range slices.Concat(controls, observers) {
		require.Contains(t, methods, c.name)
	}
}

// exportedMethods returns TYPE.METHOD for each exported method of package fakekafka.
func exportedMethods(t *testing.T) (names []string) {
	files, err := filepath.Glob(testcache.Input("../../fakekafka") + "/*.go")
	require.NoError(t, err)
	for _, path := range slices.DeleteFunc(files, func(path string) bool { return strings.HasSuffix(path, "_test.go") }) {
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
		require.NoError(t, err)
		for _, decl := range file.Decls {
			fn, ok := decl.(*ast.FuncDecl)
			if !ok || fn.Recv == nil || !fn.Name.IsExported() {
				continue
			}
			receiver := fn.Recv.List[0].Type
			if pointer, ok := receiver.(*ast.StarExpr); ok {
				receiver = pointer.X
			}
			if typ, ok := receiver.(*ast.Ident); ok && typ.IsExported() {
				names = append(names, typ.Name+"."+fn.Name.Name)
			}
		}
	}
	return names
}
