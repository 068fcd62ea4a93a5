package fakekafka_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/long"
)

// This file applies each ordered pair of actions to requests for both partitions of "orders". It compares
// the rules' counts with what the client has received and what the broker has stored.

// A pairAPI is a kind of request.
type pairAPI struct {
	api fk.API
	// codes are errors that Kafka gives to single partitions. Each rule of a pair has its own.
	codes [2]fk.ErrorCode
	// prepare returns a function that builds the next request from the last response, which may be nil.
	prepare func(*testing.T, *fk.Cluster) func(last kmsg.Response) kmsg.Request
	// position changes with each request that the broker stores for a partition. It is nil for a read.
	position func(k *fk.Cluster, partition int32) int64
}

var fetchCodes = [2]fk.ErrorCode{fk.NotLeaderOrFollower, fk.KafkaStorageError}

var pairAPIs = map[string]pairAPI{
	"Produce": {
		api: fk.Produce, codes: [2]fk.ErrorCode{fk.NotEnoughReplicas, fk.KafkaStorageError},
		prepare: func(t *testing.T, _ *fk.Cluster) func(kmsg.Response) kmsg.Request {
			return func(kmsg.Response) kmsg.Request { return produceTo(t, "orders", 0, 1) }
		},
		position: func(k *fk.Cluster, partition int32) int64 {
			isOther := func(r fk.Record) bool { return r.Partition != partition }
			return int64(len(slices.DeleteFunc(k.Topic("orders").Records(), isOther)))
		},
	},
	"OffsetCommit": {
		api: fk.OffsetCommit, codes: [2]fk.ErrorCode{fk.OffsetMetadataTooLarge, fk.UnknownTopicOrPartition},
		prepare: func(t *testing.T, k *fk.Cluster) func(kmsg.Response) kmsg.Request {
			require.NoError(t, k.Group("g").SetCommitted("orders", map[int32]int64{0: 0}))
			var offset int64
			return func(kmsg.Response) kmsg.Request {
				offset++
				req := (&rawMember{group: "g", generation: -1}).commit(offset)
				second := req.Topics[0].Partitions[0]
				second.Partition = 1
				req.Topics[0].Partitions = append(req.Topics[0].Partitions, second)
				return req
			}
		},
		position: func(k *fk.Cluster, partition int32) int64 {
			offset, _ := k.Group("g").Committed("orders", partition)
			return max(offset, 0)
		},
	},
	"full Fetch": {
		api: fk.Fetch, codes: fetchCodes,
		prepare: func(*testing.T, *fk.Cluster) func(kmsg.Response) kmsg.Request {
			return func(kmsg.Response) kmsg.Request { return fetchFrom(0, 0, -1, "orders", 0, 1) }
		},
	},
	"incremental Fetch": {
		api: fk.Fetch, codes: fetchCodes,
		prepare: func(t *testing.T, k *fk.Cluster) func(kmsg.Response) kmsg.Request {
			var ids []int32 // a client abandons its session when a response is missing
			for range pairRequests {
				ids = append(ids, openSession(t, k))
			}
			var epoch int32
			return func(last kmsg.Response) kmsg.Request {
				if resp, ok := last.(*kmsg.FetchResponse); epoch > 0 && (!ok || resp.SessionID == 0) {
					ids, epoch = ids[1:], 0
				}
				epoch++
				return fetchFrom(0, ids[0], epoch, "orders")
			}
		},
	},
}

// openSession opens a fetch session for both partitions, and returns its ID.
func openSession(t *testing.T, k *fk.Cluster) int32 {
	return dialRaw(t, k, "c").Do(fetchFrom(0, 0, 0, "orders", 0, 1)).(*kmsg.FetchResponse).SessionID
}

// An exchange is what one request has shown.
type exchange struct {
	resp     kmsg.Response // nil if the connection was closed
	codes    [2]fk.ErrorCode
	isStored [2]bool
}

func (a pairAPI) exchange(t *testing.T, k *fk.Cluster, req kmsg.Request) (e exchange) {
	positions := func() (at [2]int64) {
		if a.position != nil {
			at = [2]int64{a.position(k, 0), a.position(k, 1)}
		}
		return at
	}
	before, client := positions(), dialRaw(t, k, "c")
	client.Send(req)
	if resp, err := client.TryReceive(req); err == nil {
		e.resp = resp
	}
	after := positions()
	e.isStored = [2]bool{after[0] != before[0], after[1] != before[1]}
	switch resp := e.resp.(type) {
	case *kmsg.ProduceResponse:
		e.codes = [2]fk.ErrorCode{producedCodes(resp)[0], producedCodes(resp)[1]}
	case *kmsg.FetchResponse:
		e.codes = [2]fk.ErrorCode{fetchedCodes(resp)[0], fetchedCodes(resp)[1]}
	case *kmsg.OffsetCommitResponse:
		for _, topic := range resp.Topics {
			for _, p := range topic.Partitions {
				e.codes[p.Partition] = fk.ErrorCode(p.ErrorCode)
			}
		}
	}
	return e
}

// A pairRule is one rule of a pair.
type pairRule struct {
	action, selector string
	code             fk.ErrorCode
}

var pairSelectors = map[string]func(*fk.FaultRule) *fk.FaultRule{
	"all":         func(r *fk.FaultRule) *fk.FaultRule { return r },
	"topic":       func(r *fk.FaultRule) *fk.FaultRule { return r.Topic("orders") },
	"partition 0": func(r *fk.FaultRule) *fk.FaultRule { return r.Topic("orders").Partition(0) },
	"partition 1": func(r *fk.FaultRule) *fk.FaultRule { return r.Partition(1) },
}

var (
	decidingActions = []string{"Fail", "FailReply", "LoseReply", "Drop", "Reply", "Handle"}
	otherActions    = []string{"Observe", "Before", "Edit", "Rewrite", "Delay", "Hold", "HoldReply"}
)

// marked returns a response without partitions that has the rule's code as its throttle time.
func (p pairRule) marked(c *fk.Call) kmsg.Response {
	resp := c.Request.ResponseKind()
	resp.(kmsg.SetThrottleResponse).SetThrottle(int32(p.code))
	return resp
}

// add gives a rule its action, and returns its hold if it has one.
func (p pairRule) add(r *fk.FaultRule) (hold *fk.Hold) {
	nothing := func(*fk.Call) {}
	map[string]func(){
		"Fail":      func() { r.Fail(p.code) },
		"FailReply": func() { r.FailReply(p.code) },
		"LoseReply": func() { r.LoseReply() },
		"Drop":      func() { r.Drop() },
		"Reply":     func() { r.Reply(p.marked) },
		"Handle":    func() { r.Handle(func(c *fk.Call) (kmsg.Response, bool) { return p.marked(c), true }) },
		"Observe":   func() { r.Observe(nothing) },
		"Before":    func() { r.Before(nothing) },
		"Edit":      func() { r.Edit(nothing) },
		"Rewrite":   func() { r.Rewrite(nothing) },
		"Delay":     func() { r.Delay(time.Millisecond) },
		"Hold":      func() { hold = r.Hold() },
		"HoldReply": func() { hold = r.HoldReply() },
	}[p.action]()
	return hold
}

// isShownBy reports whether an exchange has the outcome that the rule's action promises. mayBeRejected
// means that a lasting Fail can reject what FailReply and LoseReply let the broker handle.
func (p pairRule) isShownBy(e exchange, stores, mayBeRejected bool) bool {
	hasCode := func(isStored bool) bool {
		return (e.codes[0] == p.code && e.isStored[0] == isStored) || (e.codes[1] == p.code && e.isStored[1] == isStored)
	}
	isAnyStored := e.isStored[0] || e.isStored[1]
	switch p.action {
	case "Fail":
		return hasCode(false)
	case "FailReply":
		return hasCode(stores) || (mayBeRejected && hasCode(false))
	case "LoseReply":
		return e.resp == nil && (isAnyStored == stores || mayBeRejected)
	case "Drop":
		return e.resp == nil && !isAnyStored
	}
	if e.resp == nil {
		return false
	}
	throttle, _ := e.resp.(kmsg.ThrottleResponse).Throttle()
	return throttle == int32(p.code) && !isAnyStored
}

func (p pairRule) closes() bool  { return p.action == "LoseReply" || p.action == "Drop" }
func (p pairRule) decides() bool { return slices.Contains(decidingActions, p.action) }

const pairRequests = 3

// playPair gives the rules these limits, where 0 is none. It checks each rule's count after each request,
// and returns the number of the first request that each has acted on, or 0.
func playPair(t *testing.T, k *fk.Cluster, a pairAPI, pair [2]pairRule, times [2]int) (first [2]int) {
	next := a.prepare(t, k)
	var rules [2]*fk.FaultRule
	for i, p := range pair {
		rules[i] = pairSelectors[p.selector](k.On(a.api).Optional())
		if times[i] > 0 {
			rules[i].Times(times[i])
		}
		if hold := p.add(rules[i]); hold != nil {
			defer hold.Release()
			defer time.AfterFunc(time.Duration(i+1)*time.Second, hold.Release).Stop()
		}
		defer rules[i].Remove()
	}
	var last exchange
	for n := 1; n <= pairRequests; n++ {
		before := [2]int{rules[0].Count(), rules[1].Count()}
		last = a.exchange(t, k, next(last.resp))
		var counted, shown [2]bool
		for i, p := range pair {
			counted[i] = rules[i].Count() > before[i]
			shown[i] = counted[i]
			if p.decides() {
				shown[i] = p.isShownBy(last, a.position != nil, pair[1-i].action == "Fail" && times[1-i] == 0)
			}
			if counted[i] && first[i] == 0 {
				first[i] = n
			}
		}
		if shown[0] && shown[1] && pair[0].closes() && pair[1].closes() { // the client cannot tell which rule has acted
			isRepeated := pair[0].action == "LoseReply" && pair[1].action == "LoseReply" && times != [2]int{1, 1}
			shown = [2]bool{!counted[1] || (isRepeated && counted[0]), counted[1]}
		}
		require.Equal(t, shown, counted, "%v with the limits %v: request %d gave %+v", pair, times, n, last)
	}
	return first
}

// eachPair calls fn with every ordered pair of the actions and of the selectors.
func eachPair(t *testing.T, firsts, seconds, selectors []string, fn func(*testing.T, *fk.Cluster, pairAPI, [2]pairRule)) {
	for name, a := range pairAPIs {
		for _, first := range firsts {
			for _, second := range seconds {
				t.Run(fmt.Sprintf("%s/%s then %s", name, first, second), func(t *testing.T) {
					fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
						for _, x := range selectors {
							for _, y := range selectors {
								fn(t, k, a, [2]pairRule{{first, x, a.codes[0]}, {second, y, a.codes[1]}})
							}
						}
					}, fk.Topic("orders", 2))
				})
			}
		}
	}
}

var allPairSelectors = []string{"all", "topic", "partition 0", "partition 1"}

func TestTwoLimitedRulesGiveTwoFaultsInOrder(t *testing.T) {
	long.Only(t)
	t.Parallel()
	eachPair(t, decidingActions, decidingActions, allPairSelectors, func(t *testing.T, k *fk.Cluster, a pairAPI, pair [2]pairRule) {
		at := playPair(t, k, a, pair, [2]int{1, 1})
		require.Equal(t, 1, at[0], pair)
		require.Contains(t, []int{1, 2}, at[1], pair)
		fails := func(p pairRule) bool { return p.action == "Fail" || p.action == "FailReply" }
		if fails(pair[0]) && fails(pair[1]) && pair[0].selector == "partition 0" && pair[1].selector == "partition 1" {
			require.Equal(t, 1, at[1], "rules for different partitions act on one request: %v", pair)
		}
	})
}

func TestRuleWithoutALimitCountsOnlyItsOwnFaults(t *testing.T) {
	long.Only(t)
	t.Parallel()
	// A hook without a limit takes the broker's place, so nothing is stored.
	actions := []string{"Fail", "FailReply", "LoseReply", "Drop"}
	eachPair(t, actions, actions, allPairSelectors, func(t *testing.T, k *fk.Cluster, a pairAPI, pair [2]pairRule) {
		require.Equal(t, 1, playPair(t, k, a, pair, [2]int{1, 0})[0], pair)
		playPair(t, k, a, pair, [2]int{0, 1})
		playPair(t, k, a, pair, [2]int{0, 0})
	})
}

func TestRulesThatDecideNothingCombineWithAnyOther(t *testing.T) {
	long.Only(t)
	t.Parallel()
	selectors := []string{"all", "partition 0"}
	eachPair(t, otherActions, slices.Concat(decidingActions, otherActions), selectors, func(t *testing.T, k *fk.Cluster, a pairAPI, pair [2]pairRule) {
		require.Equal(t, [2]int{1, 1}, playPair(t, k, a, pair, [2]int{1, 1}), pair)
	})
	eachPair(t, decidingActions, otherActions, selectors, func(t *testing.T, k *fk.Cluster, a pairAPI, pair [2]pairRule) {
		p := pair[0]
		fails := p.action == "Fail" || (p.action == "FailReply" && a.api == fk.Fetch)
		want := [2]int{1, 1}
		if (fails && p.selector == "all") || slices.Contains([]string{"Drop", "Reply", "Handle"}, p.action) {
			want[1] = 2 // the first rule has ended the request
		}
		require.Equal(t, want, playPair(t, k, a, pair, [2]int{1, 1}), pair)
	})
}
