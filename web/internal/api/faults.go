package api

import (
	"context"
	"errors"
	"fmt"
	"math"
	"net/http"
	"slices"
	"strconv"
	"sync"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core"
)

// maxFaults bounds the rules that every request is checked against.
const maxFaults = 1000

type faultSpec struct {
	API       string `json:"api,omitempty"`
	Step      string `json:"step,omitempty"`
	Action    string `json:"action"`
	Error     string `json:"error,omitempty"`
	Delay     string `json:"delay,omitempty"`
	Topic     string `json:"topic,omitempty"`
	Partition *int32 `json:"partition,omitempty"`
	Group     string `json:"group,omitempty"`
	Client    string `json:"client,omitempty"`
	Broker    *int32 `json:"broker,omitempty"`
	Times     *int   `json:"times,omitempty"`
	After     int    `json:"after,omitempty"`
	Forced    bool   `json:"forced,omitempty"`
	Optional  bool   `json:"optional,omitempty"`
}

// action returns the function that activates the rule of a fault.
func (f *faultSpec) action() (func(*fault), error) {
	fails := f.Action == "fail" || f.Action == "fail_reply"
	if f.Error != "" && !fails || f.Delay != "" && f.Action != "delay" {
		return nil, errors.New(`"error" goes with "action": "fail" or "fail_reply", and "delay" goes with "action": "delay"`)
	}
	switch f.Action {
	case "fail":
		code, err := fakekafka.ParseErrorCode(f.Error)
		return func(x *fault) { x.rule.Fail(code) }, err
	case "fail_reply":
		code, err := fakekafka.ParseErrorCode(f.Error)
		return func(x *fault) { x.rule.FailReply(code) }, err
	case "delay":
		d, err := parseDuration("delay", f.Delay)
		return func(x *fault) {
			core.RuleOf(x.rule).EndOfDelays, x.endDelays = context.WithCancel(context.Background())
			x.rule.Delay(d)
		}, err
	case "drop":
		return func(x *fault) { x.rule.Drop() }, nil
	case "lose_reply":
		return func(x *fault) { x.rule.LoseReply() }, nil
	case "hold":
		return func(x *fault) { x.hold = x.rule.Hold() }, nil
	case "hold_reply":
		return func(x *fault) { x.hold = x.rule.HoldReply() }, nil
	}
	return nil, errors.New("action must be fail, fail_reply, delay, drop, lose_reply, hold or hold_reply")
}

// install activates the fault. The result has no ID yet.
func (f *faultSpec) install(k *fakekafka.Cluster) (fault, error) {
	added := fault{spec: *f}
	if max(len(f.Topic), len(f.Group), len(f.Client), len(f.Step)) > math.MaxInt16 {
		return added, fmt.Errorf("a name in Kafka has at most %d bytes", math.MaxInt16)
	}
	if f.Step != "" {
		if f.Group == "" || *f != (faultSpec{Step: f.Step, Group: f.Group, Action: "hold"}) {
			return added, errors.New(`"step" goes with "group" and "action": "hold", and with no other field`)
		}
		added.hold = k.Group(f.Group).Hold(fakekafka.Step(f.Step))
		return added, added.hold.Err()
	}
	api, err := fakekafka.ParseAPI(f.API)
	if err != nil {
		return added, err
	}
	activate, err := f.action()
	if err != nil {
		return added, err
	}
	added.rule = f.selectRequests(k.On(api))
	activate(&added)
	if err = added.rule.Err(); err != nil {
		added.remove() // the cluster also keeps a hold that it has rejected
	}
	return added, err
}

func (f *faultSpec) selectRequests(rule *fakekafka.FaultRule) *fakekafka.FaultRule {
	if f.Topic != "" {
		rule.Topic(f.Topic)
	}
	if f.Partition != nil {
		rule.Partition(*f.Partition)
	}
	if f.Group != "" {
		rule.Group(f.Group)
	}
	if f.Client != "" {
		rule.From(f.Client)
	}
	if f.Broker != nil {
		rule.Broker(int(*f.Broker))
	}
	if f.Times != nil {
		rule.Times(*f.Times)
	}
	if f.After != 0 {
		rule.After(f.After)
	}
	if f.Forced {
		rule.Forced()
	}
	if f.Optional {
		rule.Optional()
	}
	return rule
}

type fault struct {
	id   int
	spec faultSpec
	rule *fakekafka.FaultRule // nil for a step of a group
	hold *fakekafka.Hold      // nil for other actions

	endDelays func() // likewise
}

func (f fault) describe() object {
	count := 0
	if f.rule != nil {
		count = f.rule.Count()
	}
	return object{"id": f.id, "rule": f.spec, "count": count}
}

func (f fault) remove() {
	if f.hold != nil {
		f.hold.Release()
	} else {
		f.rule.Remove()
	}
}

// faultList holds the rules that were added over HTTP.
type faultList struct {
	mu     sync.Mutex
	lastID int
	list   []fault
}

func (s *server) listFaults(*http.Request) (any, error) {
	s.faults.mu.Lock()
	defer s.faults.mu.Unlock()
	return object{"faults": convert(s.faults.list, fault.describe)}, nil
}

func (s *server) addFault(r *http.Request) (any, error) {
	var spec faultSpec
	if err := decode(r, &spec); err != nil {
		return nil, err
	}
	s.faults.mu.Lock()
	defer s.faults.mu.Unlock()
	if len(s.faults.list) == maxFaults {
		return nil, conflict(fmt.Errorf("there are %d faults already; remove some first", maxFaults))
	}
	f, err := spec.install(s.k)
	if err != nil {
		return nil, err
	}
	s.faults.lastID++
	f.id = s.faults.lastID
	s.faults.list = append(s.faults.list, f)
	return f.describe(), nil
}

// faultIndex returns the position of the fault in the request's path. The caller holds s.faults.mu.
func (s *server) faultIndex(r *http.Request) (int, error) {
	i := slices.IndexFunc(s.faults.list, func(f fault) bool { return strconv.Itoa(f.id) == r.PathValue("id") })
	if i < 0 {
		return 0, s.history.unknownID(fmt.Errorf("there is no fault %.20q", r.PathValue("id")))
	}
	return i, nil
}

// fault returns the fault in the request's path.
func (s *server) fault(r *http.Request) (fault, error) {
	s.faults.mu.Lock()
	defer s.faults.mu.Unlock()
	i, err := s.faultIndex(r)
	if err != nil {
		return fault{}, err
	}
	return s.faults.list[i], nil
}

func (s *server) removeFault(r *http.Request) (any, error) {
	s.faults.mu.Lock()
	defer s.faults.mu.Unlock()
	i, err := s.faultIndex(r)
	if err != nil {
		return nil, err
	}
	f := s.faults.list[i]
	if f.remove(); f.endDelays != nil && isForPage(r) { // a test ends them with a request of its own
		f.endDelays()
	}
	s.faults.list = slices.Delete(s.faults.list, i, i+1)
	return nil, nil
}

func (s *server) endDelays(*http.Request) (any, error) {
	s.core.EndDelays()
	return nil, nil
}

// release ends all faults, delays, holds, pauses, lockstep, expectations and stops of instances. The
// rules go first, so that they do not act on the requests that it unblocks.
func (s *server) release(r *http.Request) (any, error) {
	if err := noBody(r); err != nil {
		return nil, err
	}
	s.faults.mu.Lock()
	defer s.faults.mu.Unlock()
	for _, f := range s.faults.list {
		if f.hold == nil {
			f.remove()
		}
	}
	s.faults.list = nil
	s.core.EndDelays()
	stillHeld := s.core.Release()
	s.core.CancelExpectations()
	s.endStops()
	return object{"still_held": append([]string{}, stillHeld...)}, nil
}
