package api

import (
	"errors"
	"fmt"
	"math"
	"net/http"
	"slices"
	"strconv"
	"sync"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// maxFaults bounds the rules that every request is checked against.
const maxFaults = 1000

type faultSpec struct {
	API       string `json:"api"`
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
}

type faultAction func(*fakekafka.FaultRule) *fakekafka.FaultRule

func (f *faultSpec) action() (faultAction, error) {
	switch {
	case f.Error != "" && f.Action != "fail", f.Delay != "" && f.Action != "delay":
		return nil, errors.New(`"error" goes with "action": "fail", and "delay" goes with "action": "delay"`)
	case f.Action == "fail":
		code, err := fakekafka.ParseErrorCode(f.Error)
		return func(r *fakekafka.FaultRule) *fakekafka.FaultRule { return r.Fail(code) }, err
	case f.Action == "delay":
		d, err := parseDuration("delay", f.Delay)
		return func(r *fakekafka.FaultRule) *fakekafka.FaultRule { return r.Delay(d) }, err
	case f.Action == "drop":
		return (*fakekafka.FaultRule).Drop, nil
	case f.Action == "lose_reply":
		return (*fakekafka.FaultRule).LoseReply, nil
	}
	return nil, errors.New("action must be fail, delay, drop or lose_reply")
}

func (f *faultSpec) install(k *fakekafka.Cluster) (*fakekafka.FaultRule, error) {
	api, err := fakekafka.ParseAPI(f.API)
	if err != nil {
		return nil, err
	}
	act, err := f.action()
	if err != nil {
		return nil, err
	}
	if max(len(f.Topic), len(f.Group), len(f.Client)) > math.MaxInt16 {
		return nil, fmt.Errorf("a name in Kafka has at most %d bytes", math.MaxInt16)
	}
	rule := k.On(api)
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
	return rule, act(rule).Err()
}

type fault struct {
	id   int
	spec faultSpec
	rule *fakekafka.FaultRule
}

func (f fault) describe() object { return object{"id": f.id, "rule": f.spec, "count": f.rule.Count()} }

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
	rule, err := spec.install(s.k)
	if err != nil {
		return nil, err
	}
	s.faults.lastID++
	f := fault{s.faults.lastID, spec, rule}
	s.faults.list = append(s.faults.list, f)
	return f.describe(), nil
}

func (s *server) removeFault(r *http.Request) (any, error) {
	s.faults.mu.Lock()
	defer s.faults.mu.Unlock()
	i := slices.IndexFunc(s.faults.list, func(f fault) bool { return strconv.Itoa(f.id) == r.PathValue("id") })
	if i < 0 {
		return nil, notFound(fmt.Errorf("there is no fault %.20q", r.PathValue("id")))
	}
	s.faults.list[i].rule.Remove()
	s.faults.list = slices.Delete(s.faults.list, i, i+1)
	return nil, nil
}
