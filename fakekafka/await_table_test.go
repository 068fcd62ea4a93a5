package fakekafka_test

import (
	"context"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	fk "github.com/fakekafka/fakekafka/fakekafka"
)

// waitRow describes one wait. await_test.go checks each of its fields, in both forms.
type waitRow struct {
	await, context string // the methods; a wait may have no context form
	protocol       string // of the group "g"; "" for KIP-848
	first          string // the start of the message after a timeout
	traits         waitTraits
	// setUp returns the wait in a state in which it cannot pass.
	setUp func(fx *waitFixture) waitForms
}

type waitForms struct {
	await   func(testing.TB)
	context func(context.Context) error
	meet    func() // lets the wait pass
}

// waitTraits are the intended differences between waits.
type waitTraits int

const (
	drains   waitTraits = 1 << iota // it first waits for the requests that clients have written
	outlasts                        // its context form continues while a search changes a group
	extends                         // its default limit grows while the group waits for a client
	orders                          // it counts as a wait for the group, so the next join is no race

	ofGroup = extends | orders
)

func (r waitRow) has(t waitTraits) bool { return r.traits&t != 0 }

var waitRows = []waitRow{
	{"Group.AwaitStable", "Group.Stable", "", "fakekafka: group g: wanted a stable group of 1 member; after", outlasts | ofGroup, func(fx *waitFixture) waitForms {
		return waitForms{func(tb testing.TB) { fx.g.AwaitStable(tb, 1) }, stableWith(fx.g, 1), fx.join}
	}},
	{"Group.AwaitAssignment", "Group.Assigned", "", "fakekafka: group g: wanted this assignment; after", outlasts | ofGroup, func(fx *waitFixture) waitForms {
		want := fk.Assignment{"a": {"o": {0}}}
		return waitForms{
			func(tb testing.TB) { fx.g.AwaitAssignment(tb, want) },
			func(ctx context.Context) error { return fx.g.Assigned(ctx, want) }, fx.join,
		}
	}},
	{"Group.AwaitOwner", "Group.Owned", "", "fakekafka: group g: wanted o-0 owned by a; after", outlasts | ofGroup, func(fx *waitFixture) waitForms {
		return waitForms{
			func(tb testing.TB) { fx.g.AwaitOwner(tb, "o", 0, "a") },
			func(ctx context.Context) error { return fx.g.Owned(ctx, "o", 0, "a") }, fx.join,
		}
	}},
	{"Group.AwaitBalanced", "Group.Balanced", "", "fakekafka: group g: wanted partitions spread evenly; after", outlasts | ofGroup, func(fx *waitFixture) waitForms {
		return waitForms{
			func(tb testing.TB) { fx.g.AwaitBalanced(tb, "o") },
			func(ctx context.Context) error { return fx.g.Balanced(ctx, "o") }, fx.join,
		}
	}},
	{"Group.AwaitFetching", "Group.Fetching", "", "fakekafka: group g: wanted every partition to be fetched; after", outlasts | ofGroup, func(fx *waitFixture) waitForms {
		fx.join()
		return waitForms{fx.g.AwaitFetching, fx.g.Fetching, func() { fx.a.Do(fetchFrom(0, 0, -1, "o", 0)) }}
	}},
	{"Group.AwaitCommitted", "Group.CommittedAt", "", "fakekafka: group g: wanted o-0 committed up to offset 1; after", ofGroup, func(fx *waitFixture) waitForms {
		fx.produce()
		fx.join()
		return waitForms{
			func(tb testing.TB) { fx.g.AwaitCommitted(tb, "o", 0, 1) },
			func(ctx context.Context) error { return fx.g.CommittedAt(ctx, "o", 0, 1) }, fx.commit,
		}
	}},
	{"Group.AwaitLag", "Group.LagAtMost", "", "fakekafka: group g: wanted a lag of at most 0; after", drains | outlasts | ofGroup, func(fx *waitFixture) waitForms {
		fx.produce()
		fx.join()
		return waitForms{func(tb testing.TB) { fx.g.AwaitLag(tb, 0) }, caughtUp(fx.g), fx.commit}
	}},
	{"Cluster.AwaitIdle", "Cluster.Idle", "", "fakekafka: wanted nothing in flight, stable groups and a lag of 0; after", drains | outlasts | orders, func(fx *waitFixture) waitForms {
		fx.produce()
		fx.join()
		return waitForms{fx.k.AwaitIdle, fx.k.Idle, fx.commit}
	}},
	deliveryRow("Group.AwaitAcquired", (*fk.Group).AwaitAcquired, fk.Acquired),
	deliveryRow("Group.AwaitAcknowledged", (*fk.Group).AwaitAcknowledged, fk.Acknowledged, ackAccept),
	deliveryRow("Group.AwaitArchived", (*fk.Group).AwaitArchived, fk.Archived, ackReject),
	{"Group.AwaitDeliveryCount", "Group.DeliveryCountAtLeast", "share", "fakekafka: group g: wanted offset 0 of o-0 with a delivery count of at least 1; after", ofGroup, func(fx *waitFixture) waitForms {
		fx.startShare()
		return waitForms{
			func(tb testing.TB) { fx.g.AwaitDeliveryCount(tb, "o", 0, 0, 1) },
			func(ctx context.Context) error { return fx.g.DeliveryCountAtLeast(ctx, "o", 0, 0, 1) }, func() { fx.acquire() },
		}
	}},
	{"ScriptedMember.AwaitOwned", "ScriptedMember.Has", "", "fakekafka: group g: wanted s with late 0; after", outlasts | ofGroup, func(fx *waitFixture) waitForms {
		fx.join()
		s, want := fx.k.Join("g", fk.Member{ClientID: "s", Protocol: fk.Consumer, Topics: []string{"late"}}), map[string][]int32{"late": {0}}
		fx.a.sendHeartbeat(nil)
		return waitForms{
			func(tb testing.TB) { s.AwaitOwned(tb, want) },
			func(ctx context.Context) error { return s.Has(ctx, want) }, func() { fx.k.Topic("late").Create(1) },
		}
	}},
	{"Hold.Await", "Hold.Reached", "", "fakekafka: group g: wanted something blocked at", ofGroup, func(fx *waitFixture) waitForms {
		fx.join()
		h := fx.g.Hold(fk.Commit)
		return waitForms{h.Await, h.Reached, func() {
			dialRaw(fx.t, fx.k, "committer").Send((&rawMember{group: "g", generation: -1}).commit(1))
		}}
	}},
	{"Hold.Await", "Hold.Reached", "", "fakekafka: wanted something blocked at", 0, func(fx *waitFixture) waitForms {
		h := fx.k.On(fk.Produce).Hold()
		return waitForms{h.Await, h.Reached, func() { dialRaw(fx.t, fx.k, "producer").Send(produceTo(fx.t, "o", 0)) }}
	}},
	{"FaultRule.AwaitCount", "FaultRule.Counted", "", "fakekafka: wanted On(Produce)", 0, func(fx *waitFixture) waitForms {
		rule := fx.k.On(fk.Produce).Fail(fk.NotEnoughReplicas)
		return waitForms{
			func(tb testing.TB) { rule.AwaitCount(tb, 1) },
			func(ctx context.Context) error { return rule.Counted(ctx, 1) },
			func() { dialRaw(fx.t, fx.k, "producer").Do(produceTo(fx.t, "o", 0)) },
		}
	}},
	{"RequestQuery.AwaitCount", "RequestQuery.Counted", "", "fakekafka: wanted 1 request (Produce); after", 0, func(fx *waitFixture) waitForms {
		q := fx.k.Requests(fk.Produce)
		return waitForms{
			func(tb testing.TB) { q.AwaitCount(tb, 1) },
			func(ctx context.Context) error { return q.Counted(ctx, 1) },
			func() { dialRaw(fx.t, fx.k, "producer").Do(produceTo(fx.t, "o", 0)) },
		}
	}},
	{"FetchSessions.AwaitReopened", "FetchSessions.Reopened", "", "fakekafka: wanted every evicted fetch session reopened; after", 0, func(fx *waitFixture) waitForms {
		c, sessions := dialRaw(fx.t, fx.k, "reader"), fx.k.FetchSessions()
		sessions.Evict(c.openSession("o", 0))
		return waitForms{sessions.AwaitReopened, sessions.Reopened, func() { c.openSession("o", 0) }}
	}},
	{"TransactionHandle.AwaitState", "", "", `fakekafka: wanted transaction "x" in state "Empty"; after`, 0, func(fx *waitFixture) waitForms {
		return waitForms{
			func(tb testing.TB) { fx.k.Transaction("x").AwaitState(tb, "Empty") },
			nil, func() { dialRaw(fx.t, fx.k, "producer").transaction("x") },
		}
	}},
	{"TopicHandle.AwaitRecords", "TopicHandle.Has", "", "fakekafka: wanted topic o to hold, in order, 1 record; after", 0, func(fx *waitFixture) waitForms {
		want := fk.InOrder(fk.V("x"))
		return waitForms{
			func(tb testing.TB) { fx.o.AwaitRecords(tb, want) },
			func(ctx context.Context) error { return fx.o.Has(ctx, want) }, fx.produce,
		}
	}},
	{"TopicHandle.AwaitMatches", "TopicHandle.Has", "", "fakekafka: wanted topic late to hold, at most once each, 1 record; after", drains, func(fx *waitFixture) waitForms {
		late, want := fx.k.Topic("late"), fk.AtMostOnce(fk.V("x"))
		return waitForms{
			func(tb testing.TB) { late.AwaitMatches(tb, want) },
			func(ctx context.Context) error { return late.Has(ctx, want) }, func() { late.Create(1) },
		}
	}},
	{"TopicHandle.AwaitCount", "TopicHandle.Take", "", "fakekafka: wanted topic o to hold, with any content, 1 record; after", 0, func(fx *waitFixture) waitForms {
		return waitForms{
			func(tb testing.TB) { fx.o.AwaitCount(tb, 1) },
			func(ctx context.Context) error { _, err := fx.o.Take(ctx, 1); return err }, fx.produce,
		}
	}},
	{"App.AwaitExit", "App.Exited", "", `fakekafka: process "job" did not exit`, 0, func(fx *waitFixture) waitForms {
		finish := make(chan struct{})
		app := fx.k.Go("job", func(ctx context.Context, _ *fk.Process) error {
			select {
			case <-finish:
			case <-ctx.Done():
			}
			return nil
		})
		return waitForms{app.AwaitExit, app.Exited, func() { close(finish) }}
	}},
}

func deliveryRow(name string, await func(*fk.Group, testing.TB, string, int32, ...int64), state fk.DeliveryState, acks ...int8) waitRow {
	first := "fakekafka: group g: wanted offset 0 of o-0 " + string(state) + "; after"
	return waitRow{name, "Group.DeliveredAs", "share", first, ofGroup, func(fx *waitFixture) waitForms {
		fx.startShare()
		return waitForms{
			func(tb testing.TB) { await(fx.g, tb, "o", 0, 0) },
			func(ctx context.Context) error { return fx.g.DeliveredAs(ctx, state, "o", 0, 0) }, func() { fx.acquire(acks...) },
		}
	}}
}

// A wait is an exported method whose name begins with Await, or that takes a context first.
func TestEveryWaitHasARow(t *testing.T) {
	t.Parallel()
	var listed, exported []string
	for _, row := range waitRows {
		listed = append(listed, row.await, row.context)
	}
	files, err := filepath.Glob("*.go")
	require.NoError(t, err)
	for _, name := range slices.DeleteFunc(files, func(name string) bool { return strings.HasSuffix(name, "_test.go") }) {
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.SkipObjectResolution)
		require.NoError(t, err)
		for _, decl := range file.Decls {
			fn, ok := decl.(*ast.FuncDecl)
			if !ok || fn.Recv == nil || !fn.Name.IsExported() || fn.Name.Name == "DialContext" {
				continue
			}
			receiver, params := strings.TrimPrefix(types.ExprString(fn.Recv.List[0].Type), "*"), fn.Type.Params.List
			takesContext := len(params) > 0 && types.ExprString(params[0].Type) == "context.Context"
			if ast.IsExported(receiver) && (takesContext || strings.HasPrefix(fn.Name.Name, "Await")) {
				exported = append(exported, receiver+"."+fn.Name.Name)
			}
		}
	}
	slices.Sort(listed)
	require.ElementsMatch(t, exported, slices.DeleteFunc(slices.Compact(listed), func(name string) bool { return name == "" }))
}
