package fakekafka

import (
	"fmt"
	"runtime"
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/internal/broker/fault"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// nameWith returns the name that the rule has with an action. call is the action's Go form. For
// other languages, the name lists the fields of the HTTP API.
func (f *FaultRule) nameWith(call string, a fault.Action) string {
	if f.rule.Injected {
		return "an injected fault"
	}
	if f.k.audience() == textfmt.ForGo {
		return f.name + call
	}
	r := f.rule
	fields := append([]string{fmt.Sprintf("api=%q", API(r.Key))}, actionFields(a)...)
	add := func(isSet bool, format string, value any) {
		if isSet {
			fields = append(fields, fmt.Sprintf(format, value))
		}
	}
	add(r.Topic != "", "topic=%q", r.Topic)
	add(r.Partition >= 0, "partition=%d", r.Partition)
	add(r.Group != "", "group=%q", r.Group)
	add(r.Client != "", "client=%q", r.Client)
	if r.Broker != nil {
		add(true, "broker=%d", *r.Broker)
	}
	add(r.After > 0, "after=%d", r.After)
	add(r.Times > 0, "times=%d", r.Times)
	return "fault(" + strings.Join(fields, ", ") + ")"
}

// isCalledByHarness reports whether its caller was called by package servicetest or by a search.
func isCalledByHarness() bool {
	const module = "github.com/fakekafka/fakekafka/"
	var pc [1]uintptr
	caller, _ := runtime.CallersFrames(pc[:runtime.Callers(3, pc[:])]).Next()
	return slices.ContainsFunc([]string{"servicetest.", "servicetest/", "internal/search/"}, func(prefix string) bool {
		return strings.HasPrefix(caller.Function, module+prefix)
	})
}

// actionFields returns nothing for a hook, which the HTTP API cannot add.
func actionFields(a fault.Action) []string {
	switch {
	case a.Fail != nil && a.Applied:
		return []string{`action="fail_reply"`, fmt.Sprintf("error=%q", *a.Fail)}
	case a.Fail != nil:
		return []string{`action="fail"`, fmt.Sprintf("error=%q", *a.Fail)}
	case a.Delay != 0:
		return []string{`action="delay"`, fmt.Sprintf("delay=%s", a.Delay)}
	case a.Hold != nil:
		return []string{`action="hold"`}
	case a.HoldReply != nil:
		return []string{`action="hold_reply"`}
	case a.LoseReply:
		return []string{`action="lose_reply"`}
	case a.Drop:
		return []string{`action="drop"`}
	}
	return nil
}

// holdName returns the name of the group's hold of a step.
func (g *Group) holdName(step Step) string {
	return fmt.Sprintf(g.k.pick("Group(%q).Hold(%s)", "hold(group=%q, step=%q)"), g.id, step)
}
