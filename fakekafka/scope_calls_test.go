package fakekafka_test

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
)

// This file finds the methods of a scope and of its handles by reflection, and calls them with
// sample arguments. A new method is therefore covered without a new row.

// resident is a tenant with something for each call to act on. All residents use the same names.
type resident struct {
	*tenant
	t        *testing.T
	shared   *fk.Cluster
	plain    *raw // its client ID has no prefix, and it has a transaction open
	scripted *fk.ScriptedMember
	rule     *fk.FaultRule // sees the requests of the scripted member
}

const residentLimit = time.Second

func newResident(t *testing.T, shared *fk.Cluster) *resident {
	s := &resident{tenant: newTenant(t, shared, true, fk.WaitLimit(residentLimit)), t: t, shared: shared}
	t.Cleanup(func() { s.end() })
	s.Topic("r").Create(1, fk.Replicas(2))
	s.Topic("r").MoveLeader(0, 1)
	s.Topic("r").Produce(fk.V("x"))
	s.plain = dialRaw(t, shared, "plain")
	s.plain.transaction(s.Name("x")).add(s.Name("o"), 0)
	s.rule = s.On(fk.AnyAPI).Group("h").Observe(func(*fk.Call) {})
	s.scripted = s.Join("h", fk.Member{Protocol: fk.Consumer, Topics: []string{"r"}})
	s.scripted.Commit("r", 0, 1)
	s.AwaitIdle(t)
	require.Empty(t, s.failures.Errors())
	return s
}

// end ends the resident's test, and returns its failures.
func (s *resident) end() string {
	s.failures.End()
	return s.failures.TakeErrors()
}

// receivers return the handles to call. Each comes before those whose calls could disable it.
var receivers = []func(*resident) any{
	func(s *resident) any { return s.Requests(fk.Produce).From(tenantClient) },
	func(s *resident) any { return s.On(fk.Produce) },
	func(s *resident) any { return s.On(fk.Produce).Hold() },
	func(s *resident) any { return s.Transaction("x") },
	func(s *resident) any { return s.FetchSessions() },
	func(s *resident) any { return s.Group("g").Member(tenantClient) },
	func(s *resident) any { return s.Group("h") },
	func(s *resident) any { return s.scripted },
	func(s *resident) any { return s.Cluster },
	func(s *resident) any { return s.Topic("r").Replica(0, 2) },
	func(s *resident) any { return s.Topic("r") },
	func(s *resident) any { return s.app.Process() },
	func(s *resident) any { return s.app },
}

// callStrings has the string arguments of a call. The default is the topic "r".
var callStrings = map[string][]string{
	"Cluster.DropConnections":      {"plain"},
	"Cluster.Group":                {"h"},
	"Cluster.Join":                 {"h"},
	"Cluster.JoinAll":              {"new"},
	"Group.Admit":                  {"member-1"},
	"Group.AwaitOwner":             {"r", "member-1"},
	"Group.Owned":                  {"r", "absent"},
	"Group.RequireLeft":            {"member-1"},
	"Group.RequireOwner":           {"r", "member-1"},
	"Group.SetConfig":              {"consumer.session.timeout.ms", "50000"},
	"Process.Evict":                {"g"},
	"RequestQuery.From":            {"plain"},
	"TransactionHandle.AwaitState": {"Ongoing"},
	"TopicHandle.SetConfig":        {"cleanup.policy", "compact,delete"},
}

// samples returns an argument of each other type. A type without one gets its zero value.
func (s *resident) samples(ctx context.Context, tb testing.TB) []any {
	member := fk.Member{Protocol: fk.Consumer, Topics: []string{"r"}}
	return []any{
		ctx, tb, 1, int64(1), true, time.Second, fk.Produce, fk.RequestTimedOut, fk.Commit, fk.Acquired, startTime,
		fk.V("x"), fk.InOrder(fk.V("x")), member, fk.Allow("a", fk.OpRead, fk.OnTopic("acl")),
		fk.Assignment{"member-1": {"r": {0}}}, map[string][]int32{"r": {0}}, map[int32]int64{0: 0},
		strings.NewReader(`{"value":"y"}`), io.Discard, &kmsg.HeartbeatRequest{},
		runUntilStopped, func() {}, func() error { return nil }, func(*fk.Call) {},
	}
}

// skippedCalls affect the whole cluster, as documented, or need a child process.
var skippedCalls = []string{"Group.MoveCoordinator", "Group.ReloadCoordinator", "Cluster.Exec"}

// scopeCall is one method of one of the receivers.
type scopeCall struct {
	name     string
	receiver func(*resident) any
	method   reflect.Method
}

func (s *resident) calls() (all []scopeCall) {
	for _, receiver := range receivers {
		typ := reflect.TypeOf(receiver(s))
		shared := strings.Fields(scopeMethods[reflect.Zero(typ).Interface()].shared)
		for m := range typ.NumMethod() {
			c := scopeCall{typ.Elem().Name() + "." + typ.Method(m).Name, receiver, typ.Method(m)}
			if !slices.Contains(shared, c.method.Name) && !slices.Contains(skippedCalls, c.name) {
				all = append(all, c)
			}
		}
	}
	return all
}

// isCheck reports whether the call is a wait or an assertion.
func (c scopeCall) isCheck() bool {
	typ := c.method.Type
	return typ.NumIn() > 1 && (typ.In(1) == reflect.TypeFor[testing.TB]() || typ.In(1) == reflect.TypeFor[context.Context]())
}

// run makes the call, and describes its results and failures.
func (c scopeCall) run(s *resident) (text string) {
	ctx, cancel := context.WithTimeout(s.t.Context(), residentLimit)
	defer cancel()
	failure := faketb.Run(s.t, func(tb testing.TB) {
		for _, result := range c.method.Func.Call(c.arguments(c.receiver(s), s.samples(ctx, tb))) {
			text += resultText(result) + "\n"
		}
	})
	return text + failure + s.failures.TakeErrors()
}

func (c scopeCall) arguments(receiver any, samples []any) []reflect.Value {
	args, typ := []reflect.Value{reflect.ValueOf(receiver)}, c.method.Type
	names := append(slices.Clone(callStrings[c.name]), "r", "r")
	for i := 1; i < typ.NumIn(); i++ {
		param, isOptional := typ.In(i), typ.IsVariadic() && i == typ.NumIn()-1
		if isOptional {
			param = param.Elem()
		}
		at := slices.IndexFunc(samples, func(v any) bool { return reflect.TypeOf(v).AssignableTo(param) })
		switch {
		case param == reflect.TypeFor[string]():
			args, names = append(args, reflect.ValueOf(names[0])), names[1:]
		case at >= 0:
			args = append(args, reflect.ValueOf(samples[at]))
		case !isOptional:
			args = append(args, reflect.Zero(param))
		}
	}
	return args
}

// resultText omits addresses, which differ between runs.
func resultText(v reflect.Value) string {
	switch result := v.Interface().(type) {
	case error:
		return result.Error()
	case string:
		return result
	}
	text, err := json.MarshalIndent(v.Interface(), "", " ")
	if err != nil { // a function or a channel
		return fmt.Sprint(v.Type())
	}
	return string(text)
}
