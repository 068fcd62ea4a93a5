package fault

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// This file lets the rules of package kfake meet the same requests as the faults and control
// functions of franz-go's kfake.

// KfakeTraits marks a rule of package kfake.
type KfakeTraits struct{}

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
