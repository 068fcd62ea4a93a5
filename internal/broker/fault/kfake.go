package fault

import (
	"errors"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fetchsession"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// This file lets the rules of package kfake meet the same requests as the faults and control
// functions of franz-go's kfake.

// KfakeTraits marks a rule of package kfake.
type KfakeTraits struct {
	// Earlier has the IDs of the calls that the rule meets although they arrived before it.
	Earlier []uint64
	// OnWake makes the rule meet every fetch at the end of a wait, and no other request. Its When must not
	// block.
	OnWake bool
}

func (r *Rule) isOnlyForWokenFetches() bool { return r.Kfake != nil && r.Kfake.OnWake }

// errEndedByRule ends the handler of a fetch whose request or response a rule has replaced.
var errEndedByRule = errors.New("a rule has ended the fetch")

// applyToWokenFetch applies the rules that a fetch has yet to meet at the end of a wait.
func (w *ruleRun) applyToWokenFetch() error {
	w.outcome.hasWaited = true
	waited, failing := w.r.Body, len(w.partial)
	var onWake []*Rule
	for _, rule := range w.in.rules.all() {
		if rule.isOnlyForWokenFetches() {
			onWake = append(onWake, rule)
		}
	}
	if err := w.applyEach(onWake); err != nil {
		return err
	}
	added := w.addedRules() // a control function may just have added some
	if err := w.applyEach(slices.DeleteFunc(added, w.failsOnlyAcknowledgements)); err != nil {
		return err
	}
	w.outcome.count()
	if w.swallowed || !w.serving {
		return errEndedByRule
	}
	if edited, ok := w.r.Body.(*kmsg.FetchRequest); ok && edited != waited {
		prepareSecondRead(edited, waited.(*kmsg.FetchRequest))
		return errEndedByRule
	}
	if len(w.partial) > failing {
		w.r.ResourceError = w.in.codesOf(w.r.Body, w.partial)
	}
	return nil
}

// prepareSecondRead lets the broker handle a fetch that was edited at the end of its wait. The first
// handling has advanced the session's epoch, and the second does so again. The client therefore opens a
// new session afterwards.
func prepareSecondRead(edited, waited *kmsg.FetchRequest) {
	edited.MaxWaitMillis = 0
	if incremental(waited) && edited.SessionEpoch == waited.SessionEpoch {
		edited.SessionEpoch = fetchsession.NextEpoch(waited.SessionEpoch)
	}
}

// failsOnlyAcknowledgements reports whether a rule comes too late for a fetch that has waited, because
// the broker applies acknowledgements before the wait.
func (w *ruleRun) failsOnlyAcknowledgements(rule *Rule) bool {
	return w.r.Key == wire.ShareFetch && rule.Action.Fail != nil && *rule.Action.Fail == wire.InvalidRecordState
}

// addedRules returns the rules of package kfake that the request has not met yet.
func (w *ruleRun) addedRules() (added []*Rule) {
	for _, rule := range slices.Backward(w.in.rules.all()) {
		if rule.number <= w.latest {
			break
		}
		if rule.Kfake != nil {
			added = append(added, rule)
		}
	}
	slices.Reverse(added)
	return added
}

// rulesFromControls returns the rules that were added while control functions had the request.
func (w *ruleRun) rulesFromControls() []*Rule {
	return slices.DeleteFunc(w.addedRules(), func(rule *Rule) bool { return !slices.Contains(rule.Kfake.Earlier, w.call.ID) })
}

// leftFor returns the part of the request that a rule may select, or nil. In kfake, only the first
// fault that matches an entry acts on it, even if that fault lets the request take effect.
func (w *ruleRun) leftFor(rule *Rule) kmsg.Request {
	if rule.Kfake == nil {
		return w.left
	}
	var failsReply []*Rule
	for _, earlier := range w.after {
		if earlier.Kfake != nil && earlier.Action.Fail != nil {
			failsReply = append(failsReply, earlier)
		}
	}
	if len(failsReply) == 0 {
		return w.left
	}
	return w.in.remainder(w.r, slices.Concat(w.partial, failsReply))
}

// failsPartitionsAsKfake reports whether a Fail rule puts kfake's default error into the partitions of a
// fetch. Kafka has that error at the top level, where franz-go hides it from the application.
func failsPartitionsAsKfake(rule *Rule, key wire.Key) bool {
	if rule.Kfake == nil || *rule.Action.Fail != wire.UnknownServerError {
		return false
	}
	selectsPartitions := rule.Topic != "" || rule.Partition >= 0
	return key == wire.Fetch || (key == wire.ShareFetch && selectsPartitions)
}
