package fakekafka

import (
	"strings"
	"time"

	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
)

// disconnectTime is how long the brokers get to notice that a client has closed its connection.
const disconnectTime = 20 * time.Millisecond

// endTest closes the cluster at the end of its test and reports what the test left behind.
func (k *Cluster) endTest() {
	k.tb.Helper()
	k.finishRelease()
	k.checkLeaks("at the end of the test")
	k.reportEnd(k.embedded().Faults.UnmatchedIn(nil))
	k.abort()
	k.ended.Store(true)
}

// checkLeaks logs the clients that are still connected. With NoLeaks, they fail the test.
func (k *Cluster) checkLeaks(when string) {
	k.tb.Helper()
	timeout, report := disconnectTime, k.tb.Logf
	if k.core.Options.NoLeaks {
		timeout, report = time.Second, k.errorf // allow for a busy machine, because a leak fails the test
	}
	if connected := k.embedded().Servers.StillConnected(timeout); len(connected) > 0 {
		report("fakekafka: still connected %s: %s", when, strings.Join(connected, ", "))
	}
}

// reportEnd fails the test for unreleased holds and unused rules, and explains any failure.
func (k *Cluster) reportEnd(unusedRules []string) {
	k.tb.Helper()
	for _, h := range concurrent.Values(&k.holds) {
		if h.blockedAtEnd != "" {
			k.errorf("fakekafka: %s", h.unreleasedText(h.blockedAtEnd))
		}
	}
	for _, f := range concurrent.Values(&k.faults) {
		k.errorf("fakekafka: %s has no action; add Fail, Delay, Hold, HoldReply, LoseReply, Drop, Reply or Observe; the rule is at %s",
			f.name, f.rule.At)
	}
	for _, name := range unusedRules {
		k.errorf("fakekafka: %s", name)
	}
	k.reportBypasses()
	if k.tb.Failed() {
		k.logFailureReport()
	}
}

// maxTimelines limits the timelines that a failed test logs, because many subtests may share a
// cluster.
const maxTimelines = 8

// logFailureReport logs what helps to explain a failed test: the parts of the groups' timelines
// that no failure has shown, unassigned topics, and the seed.
func (k *Cluster) logFailureReport() {
	k.tb.Helper()
	if hint := k.began.Unpaced(); hint != "" {
		k.tb.Log("fakekafka: " + hint)
	}
	var ids []string
	k.core.Backend.Look(func() { ids = k.core.GroupIDs() })
	// The groups that a failure was about come first.
	sorted.Stable(ids, func(a, b string) int { return min(k.shown.Of(b), 1) - min(k.shown.Of(a), 1) })
	printed, more := 0, 0
	for _, id := range ids {
		switch text := k.Group(id).unreportedTimeline(); {
		case text == "":
		case printed == maxTimelines:
			more++
		default:
			if k.shown.Of(id) == 0 { // otherwise the failure has named the races
				text += strings.TrimPrefix(lines(k.diagnose().Group(id).Races()), "\n")
			}
			k.tb.Log("fakekafka: " + text)
			printed++
		}
	}
	if more > 0 {
		k.tb.Logf("fakekafka: … and timelines of %s more: Group(id).Timeline() has each", count(more, "group"))
	}
	k.reportUnassigned(ids)
	k.tb.Logf("fakekafka: this run's seed: fakekafka.Seed(%d)", k.embedded().Seed())
}
