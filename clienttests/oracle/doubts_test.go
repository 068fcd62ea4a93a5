//go:build long

package oracle

import (
	"regexp"
	"testing"

	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
)

// This file decides when a check of the whole run may say "cannot check" or "cannot attribute".
// UnsafeCommits never may: compareCommits accepts only the commits that were unsafe.

var (
	doubtText   = regexp.MustCompile(`cannot (check|attribute)`)
	offsetsText = regexp.MustCompile(`offsets? (\d+(?:(?:-|, )\d+)*)`)
)

// excuse is a reason for which a check may fail without a verdict.
type excuse string

func (e excuse) String() string { return "cannot check: " + string(e) }

// recordWasLost concerns an application that is not correct, for which the check must fail anyway.
const recordWasLost excuse = "a record was lost"

// The exceptions for a correct application. In each, an application that loses or repeats a record
// sends the same requests. docs/reference/groups.md lists them for users.
const (
	// The next owner started beyond an uncommitted record, at the log end or at an offset that the
	// application chose. The previous owner had polled the record, but had neither reported it nor
	// fetched on from it.
	lastResponseUnconfirmed excuse = "the last response before a jump left no evidence"
	// The group passed over a record that no valid commit covers, and that it had polled before the
	// cluster reopened its data directory. The directory does not store deliveries.
	receivedBeforeRestart excuse = "the evidence predates a restart"
	// RequireHandledOnce counts the calls of MarkHandled, and the application makes none.
	handlerReportsNothing excuse = "MarkHandled was never called"
)

// excuse returns "" if the brokers have the evidence to decide whether the record was skipped.
func (d delivery) excuse() excuse {
	unproven := d.unproven && !d.reported
	switch {
	case d.lost || d.exempt && !d.received:
		return recordWasLost
	case d.restored && (unproven || d.exempt):
		return receivedBeforeRestart
	case unproven:
		return lastResponseUnconfirmed
	}
	return ""
}

func (r *report) allow(why excuse) { r.covered = append(r.covered, why.String()) }

// judgeSkipDoubt requires an excuse for one of the records that an entry of Group.Skipped names.
func (r *report) judgeSkipDoubt(text string, v verdicts) {
	if offsets := offsetsText.FindStringSubmatch(text); offsets != nil {
		for _, at := range r.w.positions(partitionText.FindString(text), offsets[1]) {
			if why := v.doubtful[at]; why != "" {
				r.allow(why)
				return
			}
		}
	}
	r.differ("Skipped has a needless doubt", "%s", text)
}

// requireVerdict runs an assertion, which may pass or fail but must decide.
func (r *report) requireVerdict(name string, assertion func(testing.TB)) {
	if failure := withoutTimeline(faketb.FatalMessage(r.w.t, assertion)); doubtText.MatchString(failure) {
		r.differ(name+" has a needless doubt", "%s", failure)
	}
}
