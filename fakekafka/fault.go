package fakekafka

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker"
	"github.com/fakekafka/fakekafka/internal/broker/fault"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// Call describes a request, its sender and, once it is handled, its response. Hooks receive it.
//
// Where the API version identifies a topic only by ID, Request and Response also have its name,
// unless the ID is unknown. In a message that a hook supplies, the name is enough.
//
// The share group APIs and ConsumerGroupHeartbeat have no field for the name. Compare their topic
// IDs with the ID that [TopicHandle.Describe] returns.
type Call struct {
	API      API
	Version  int16
	Client   string // client.id, or the name of Process
	Broker   int    // node id
	Request  kmsg.Request
	Response kmsg.Response // nil before the request is handled, or if it has no response

	// ID identifies the request. All rules see the same ID, before and after it is handled.
	ID uint64
	// Process is the supervised process that sent the request, or nil.
	Process *Process

	call *fault.Call
}

// Context returns a context that [Cluster.Close] cancels. A hook that blocks must return when it is
// done.
func (c *Call) Context() context.Context {
	if c.call == nil {
		return context.Background()
	}
	return c.call.Context
}

// Disconnect closes the request's connection. In When or Before, the request then takes no effect.
// In Observe or Rewrite, its response is lost. It does nothing for a scripted member.
func (c *Call) Disconnect() {
	if c.call != nil {
		c.call.Disconnect()
	}
}

func newCall(c *fault.Call) *Call {
	call := &Call{
		API:      API(c.Key),
		Version:  c.Version,
		Client:   c.Client,
		Broker:   int(c.Broker),
		Request:  c.Request,
		Response: c.Response,
		ID:       c.ID,
		call:     c,
	}
	if owner := c.Session.Owner; owner != nil {
		call.Process = owner.Handle.(*Process)
	}
	return call
}

// FaultRule selects requests by API, topic, partition, group, client and broker, and applies an
// action to them. [Cluster.On] creates it. It is active from the call of its action (Fail,
// FailReply, Delay, Hold, HoldReply, LoseReply, Drop, Reply, Observe, Before, Edit, Handle or
// Rewrite) until Remove is called or the cluster closes. A repeated selector, including When,
// replaces the earlier one.
//
// Rules apply in the order of their creation. Drop, Reply and a Fail of the whole request hide
// the request from later rules. Earlier rules that observe, rewrite or hold the response still apply.
// If the outcomes of two rules with Times(1) exclude each other, as those of LoseReply and Fail do, the
// later rule waits for the next request. Another rule can hide the outcome of a rule without Times,
// or of a partial Fail with Times above 1, which then does not count that request.
//
// Under [Start], a rule that never acts fails the test, unless it is Optional.
type FaultRule struct {
	ruleHandle
	k     *Cluster
	rule  *fault.Rule
	name  string
	added bool
	// nilFunc is set if a hook or predicate was nil.
	nilFunc bool
	// emptyArg is the first filter that got an empty name or a negative partition. Such a rule is
	// rejected, because the broker would apply it to all requests.
	emptyArg string
	err      error // the first rejection
}

// On creates a rule for requests of one API, or of all with [AnyAPI].
func (k *Cluster) On(api API) *FaultRule {
	f := &FaultRule{
		k:    k,
		name: fmt.Sprintf("On(%s)", api),
		rule: &fault.Rule{Key: wire.Key(api), Partition: -1, Scope: k.scope},
	}
	f.ruleHandle = core.NewRuleHandle(f.rule)
	f.rule.At = k.callSite() // an unused rule is reported from a cleanup
	f.rule.Injected = isCalledByHarness()
	concurrent.Append(&k.faults, f)
	return f
}

// addFilter applies a filter to the rule and appends the call to the rule's name. It rejects the
// call if the rule is active, because requests then read the rule concurrently.
func (f *FaultRule) addFilter(filter func(*fault.Rule), format string, args ...any) *FaultRule {
	f.k.helper.Helper()
	call := fmt.Sprintf(format, args...)
	if f.added {
		f.reject(f.name, fmt.Errorf("%s comes too late: call it before the rule's action", call))
		return f
	}
	filter(f.rule)
	f.name += call
	return f
}

// noteArgument records the call for validation unless its argument is valid.
func (f *FaultRule) noteArgument(valid bool, call string) {
	if !valid && f.emptyArg == "" {
		f.emptyArg = call
	}
}

// Topic selects requests that name this topic, by name or ID, or its configs. It does not select
// a request for all topics. Fail affects only this topic; other actions affect the whole request.
func (f *FaultRule) Topic(name string) *FaultRule {
	f.k.helper.Helper()
	f.noteArgument(name != "", "Topic")
	return f.addFilter(func(r *fault.Rule) { r.Topic = f.k.Name(name) }, ".Topic(%q)", name)
}

// Partition selects requests that name this partition, of Topic if that is set. It also selects
// requests that name topics without partitions, such as Metadata. Fail affects only this
// partition. In Metadata that holds for LEADER_NOT_AVAILABLE, LISTENER_NOT_FOUND and
// REPLICA_NOT_AVAILABLE; other errors affect the topic.
func (f *FaultRule) Partition(p int32) *FaultRule {
	f.k.helper.Helper()
	f.noteArgument(p >= 0, "Partition")
	return f.addFilter(func(r *fault.Rule) { r.Partition = p }, ".Partition(%d)", p)
}

// Group selects requests for this group. If a request names several groups, Fail affects only
// this one.
func (f *FaultRule) Group(id string) *FaultRule {
	f.k.helper.Helper()
	f.noteArgument(id != "", "Group")
	return f.addFilter(func(r *fault.Rule) { r.Group = f.k.Name(id) }, ".Group(%q)", id)
}

// From selects requests with this client ID or process name. In a scope, it may be short or full.
func (f *FaultRule) From(client string) *FaultRule {
	f.k.helper.Helper()
	f.noteArgument(client != "", "From")
	return f.addFilter(func(r *fault.Rule) { r.Client = client }, ".From(%q)", client)
}

// Broker selects requests to this node ID.
func (f *FaultRule) Broker(id int) *FaultRule {
	f.k.helper.Helper()
	node := int32(id)
	return f.addFilter(func(r *fault.Rule) { r.Broker = &node }, ".Broker(%d)", id)
}

// Times limits the rule to the first n matching requests; n must be at least 1. Without a limit,
// Fail, Drop and LoseReply can make a client retry forever, so they log a warning after acting
// 1000 times on one client.
func (f *FaultRule) Times(n int) *FaultRule {
	f.k.helper.Helper()
	if n == 0 { // 0 means unlimited to the broker, so store a value that validate rejects
		return f.addFilter(func(r *fault.Rule) { r.Times = -1 }, ".Times(0)")
	}
	return f.addFilter(func(r *fault.Rule) { r.Times = n }, ".Times(%d)", n)
}

// After skips the first n matching requests. Requests that an earlier rule has ended do not
// count, so a sequence of errors needs only rules with Times(1).
func (f *FaultRule) After(n int) *FaultRule {
	f.k.helper.Helper()
	return f.addFilter(func(r *fault.Rule) { r.After = n }, ".After(%d)", n)
}

// When selects requests for which fn returns true. fn may call the cluster. A panic in fn fails
// the test.
func (f *FaultRule) When(fn func(*Call) bool) *FaultRule {
	f.k.helper.Helper()
	f.nilFunc = f.nilFunc || fn == nil
	return f.addFilter(func(r *fault.Rule) { r.When = func(c *fault.Call) bool { return fn(newCall(c)) } }, ".When(…)")
}

// Forced allows Fail with a code that Apache Kafka never returns for this API. It also lets
// an error of a whole commit, topic or controller fail only the selected entries, as NOT_COORDINATOR
// for one partition of an OffsetCommit. Errors that the response has only for a request, group or
// transaction keep their scope.
func (f *FaultRule) Forced() *FaultRule {
	f.k.helper.Helper()
	return f.addFilter(func(r *fault.Rule) { r.Forced = true }, ".Forced()")
}

// add validates the rule, gives it its action and activates it.
func (f *FaultRule) add(action string, a fault.Action) *FaultRule {
	f.k.helper.Helper()
	concurrent.Remove(&f.k.faults, f)
	name := f.nameWith(action, a)
	if err := f.validate(a); err != nil {
		f.reject(name, err)
		return f
	}
	f.added = true
	f.name, f.rule.Name = name, name
	f.rule.Action = a
	f.k.embedded().Faults.AddRule(f.rule)
	return f
}

// reject reports an invalid call in the log, in the timeline, through Err and to the test.
func (f *FaultRule) reject(name string, err error) {
	f.k.helper.Helper()
	if f.k.core.Backend.CheckOpen() == nil {
		f.k.embedded().Faults.RejectRule(f.k.core.Prefix, name, err)
	}
	if err = f.k.reportError(name, err); f.err == nil {
		f.err = err
	}
}

// Err returns the reason why the rule, or a later call on it, was rejected, or nil. A rule is
// validated when it gets its action, and a rejected rule never acts. Under [Start] a rejection fails
// the test; under [New], check Err. Rejections also appear in the log and in [Cluster.Timeline].
func (f *FaultRule) Err() error { return f.err }

// validate returns an error if the rule could never act.
func (f *FaultRule) validate(a fault.Action) error {
	r := f.rule
	api := API(r.Key)
	if err := f.k.core.Backend.CheckOpen(); err != nil {
		return err // reportError adds details if the test has ended
	}
	switch {
	case f.added:
		return errors.New("the rule already has an action; create another rule with On")
	case f.nilFunc:
		return errors.New("the function is nil")
	case api != AnyAPI && !knownAPI(api.String()):
		return unknownAPIError(api)
	case api != AnyAPI && !broker.Served(r.Key):
		return fmt.Errorf("%s is not served here, so no rule can act on it: every request gets UNSUPPORTED_VERSION", api)
	case f.emptyArg != "":
		return errors.New(f.k.pick(fmt.Sprintf("the argument of %s is empty: pass a name, or leave %[1]s out", f.emptyArg),
			"a partition must be at least 0, and a name must not be empty"))
	case (r.Topic != "" || r.Partition >= 0) && !protocol.NamesTopics(r.Key):
		return fmt.Errorf("%s requests name no topic; leave %s out",
			api, f.k.pick("Topic and Partition", "topic and partition"))
	case r.Group != "" && r.Key != protocol.AnyKey && !wire.NamesGroups(r.Key):
		return fmt.Errorf("%s requests name no group; leave %s out", api, f.k.pick("Group", "group"))
	case a.Delay < 0:
		return fmt.Errorf("a delay of %s: must be at least 0", a.Delay)
	case r.Times < 0 || r.After < 0:
		return errors.New(f.k.pick("Times and After count requests: give Times 1 or more, After 0 or more",
			"times must be at least 1, and after at least 0"))
	case r.Broker != nil && f.k.checkBroker(int(*r.Broker)) != nil:
		return f.k.checkBroker(int(*r.Broker))
	case a.Fail != nil && !r.Forced:
		if err := protocol.CheckFail(f.k.core.Options.Broker.Release, r.Key, *a.Fail); err != nil {
			return fmt.Errorf("%w; %s sends it anyway", err, f.k.pick("Forced()", `"forced"`))
		}
	}
	return nil
}

// Fail responds with the error, in the field that the API version has for it: at the top level,
// or for each topic, partition, group or member. With Topic, Partition or Group, only the
// selected part fails, and the rest of the request is served.
//
// Errors keep the scope that they have in Kafka. NOT_CONTROLLER fails a whole ElectLeaders
// request, and NOT_COORDINATOR fails a whole OffsetCommit, or a whole group in OffsetFetch.
// TOPIC_AUTHORIZATION_FAILED fails a whole topic, except in a fetch. If one partition of
// AddPartitionsToTxn fails, the others get OPERATION_NOT_ATTEMPTED.
//
// Fail rejects a code that Kafka never returns for the API, unless the rule is Forced.
//
// An error of a fetch session or a share session also invalidates that session, so a repeat of the request
// fails too. Unless the rule is Forced, it selects only a request that continues a session.
func (f *FaultRule) Fail(code ErrorCode) *FaultRule {
	f.k.helper.Helper()
	c := wire.Code(code)
	return f.add(fmt.Sprintf(".Fail(%s)", code), fault.Action{Fail: &c})
}

// FailReply handles the request and then responds as Fail does, so the client gets an error for a
// request that has taken effect. For Fetch it is the same as Fail.
func (f *FaultRule) FailReply(code ErrorCode) *FaultRule {
	f.k.helper.Helper()
	c := wire.Code(code)
	return f.add(fmt.Sprintf(".FailReply(%s)", code), fault.Action{Fail: &c, Applied: true})
}

// Delay handles the request after d on the clients' clock, which [Cluster.FastForward] does not move.
// Later requests on the same connection also wait. When the test's cleanup stops a process, the delay
// no longer applies to that process. It still applies during [App.Stop].
func (f *FaultRule) Delay(d time.Duration) *FaultRule {
	f.k.helper.Helper()
	return f.add(fmt.Sprintf(".Delay(%s)", d), fault.Action{Delay: d})
}

// Hold blocks requests before they are handled, until the hold is released. Later requests on the
// same connection also wait.
func (f *FaultRule) Hold() *Hold {
	f.k.helper.Helper()
	gate := f.k.embedded().Faults.NewGate("")
	return f.hold(".Hold()", gate, fault.Action{Hold: gate})
}

// HoldReply handles requests but blocks their responses until the hold is released. Later requests
// on the same connection also wait. It also applies to a fetch that is already waiting for records.
func (f *FaultRule) HoldReply() *Hold {
	f.k.helper.Helper()
	gate := f.k.embedded().Faults.NewGate("")
	return f.hold(".HoldReply()", gate, fault.Action{HoldReply: gate})
}

// hold names the gate of an action, and activates the rule.
func (f *FaultRule) hold(call string, gate *fault.Gate, a fault.Action) *Hold {
	f.k.helper.Helper()
	gate.Name = f.nameWith(call, a)
	h := &Hold{k: f.k, gate: gate, rule: f.rule}
	h.err = f.add(call, a).Err()
	f.k.addHold(h)
	return h
}

// LoseReply handles the request and then closes the connection without a response. It also applies
// to a fetch that is already waiting for records. The records of a lost response do not count as sent.
func (f *FaultRule) LoseReply() *FaultRule {
	f.k.helper.Helper()
	return f.add(".LoseReply()", fault.Action{LoseReply: true})
}

// Drop closes the connection before the request is handled.
func (f *FaultRule) Drop() *FaultRule {
	f.k.helper.Helper()
	return f.add(".Drop()", fault.Action{Drop: true})
}

// Reply sends the response that fn returns instead of handling the request. It sets the
// response's version to the request's. fn may call the cluster. If fn returns nil, the client gets
// UNKNOWN_SERVER_ERROR.
//
// [FaultRule.Handle] is the general form: its function can also pass a request on to the broker, or
// leave it without a response.
func (f *FaultRule) Reply(fn func(*Call) kmsg.Response) *FaultRule {
	f.k.helper.Helper()
	f.nilFunc = f.nilFunc || fn == nil
	return f.add(".Reply(…)", fault.Action{Reply: func(c *fault.Call) kmsg.Response {
		resp := fn(newCall(c))
		if resp != nil {
			resp.SetVersion(c.Version)
		}
		return resp
	}})
}

// Observe calls fn with a copy of each request and its response, before the response is sent. Edits
// to the copy have no effect; use Rewrite to change the response. fn may call the cluster.
func (f *FaultRule) Observe(fn func(*Call)) *FaultRule {
	f.k.helper.Helper()
	f.nilFunc = f.nilFunc || fn == nil
	return f.add(".Observe(…)", fault.Action{Observe: func(c *fault.Call) { fn(newCall(c)) }})
}

// Remove deactivates the rule.
func (f *FaultRule) Remove() { f.k.embedded().Faults.RemoveRule(f.rule) }

// explainRule adds to a wait's error the reasons why the rule may not have acted.
func (k *Cluster) explainRule(rule *fault.Rule, err error) error {
	var hints []string
	if why := k.embedded().Faults.WhyIdle(rule); why != "" {
		hints = append(hints, why)
	}
	return k.explainBlocked(err, hints...)
}
