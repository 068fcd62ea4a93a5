//go:build long

package designs

import (
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/assert"
)

// A reportedBug has its own draw, so that the seeds of drawCorrect and drawLossy keep their designs.
type reportedBug struct {
	name    string
	bug     loss
	subtest string            // that must find it
	want    string            // a regular expression for its report
	fits    func(design) bool // may be nil
	adapt   func(*design)     // sets what the bug needs, and leaves the design correct
}

const (
	lostInput = `committed past it`
	movedBack = `moved (it )?back`
)

func isFranz(d design) bool { return d.Client == franzGo }

func commitsEachBatch(d *design) { d.Commit, d.ExitsAtError = blocking, false }

var reportedBugs = []reportedBug{{
	name: "MarksFirst", bug: marksFirst, subtest: "BusyJoin", want: lostInput,
	adapt: func(d *design) { d.Commit = onTimer },
}, {
	name: "CommitsFirst", bug: commitsFirst, subtest: "BusyJoin", want: lostInput,
	adapt: func(d *design) { d.Commit = afterEach },
}, {
	name: "PollsBacklog", bug: pollsBacklog, subtest: "BusyJoin", want: `expired`, fits: isFranz,
	adapt: func(d *design) {
		d.Commit, d.Strategy, d.Batch, d.Workers, d.Consumers, d.Work = blocking, "range", 400, 1, 1, 0
		d.Brokers, d.IsStatic = 1, false // one poll gets all partitions, and the member can miss a rebalance
	},
}, {
	name: "GivesUpAtRevoke", bug: givesUpAtRevoke, subtest: "BusyJoin", want: lostInput,
	fits:  func(d design) bool { return d.Client == ibmSarama },
	adapt: func(d *design) { d.ExitsAtError, d.HasRetryTopic, d.Batch = false, false, 1 },
}, {
	name: "RetriesOldCommit", bug: retriesOldCommit, subtest: "Idle", want: movedBack, fits: isFranz, adapt: commitsEachBatch,
}, {
	name: "FlushesOldCommit", bug: flushesOldCommit, subtest: "Idle", want: movedBack, fits: isFranz, adapt: commitsEachBatch,
}, {
	name: "KeepsRevoked", bug: keepsRevoked, subtest: "Idle", want: movedBack, fits: isFranz,
	adapt: func(d *design) { d.Commit, d.TracksOffsets, d.HasRetryTopic, d.Partitions = blocking, true, false, 4 },
}, {
	name: "NeedsJSONError", bug: needsJSONError, subtest: "Faults", want: lostInput,
	fits:  func(d design) bool { return d.Result == inStore },
	adapt: func(d *design) { d.UsesHTTP = true },
}}

// drawTwin returns a correct design that differs from the one with the bug only in that bug.
func (b reportedBug) drawTwin(seed int) design {
	r := rand.New(rand.NewPCG(uint64(seed), 3))
	for {
		d := drawCorrect(int(r.Int32()))
		if d.Result != inTransaction && d.Partitions > 1 && (b.fits == nil || b.fits(d)) {
			b.adapt(&d)
			return d
		}
	}
}

func (b reportedBug) draw(seed int) design {
	d := b.drawTwin(seed)
	if d.Loss = b.bug; b.bug == pollsBacklog {
		d.Batch = 0 // PollRecords then returns all that the client has fetched
	}
	return d
}

// None of these bugs needs a race, so each design must fail.
func TestReportedBugs(t *testing.T) {
	for _, b := range reportedBugs {
		t.Run(b.name, func(t *testing.T) {
			runAll(t, b.draw, share(*lossy, 12, 1), b.subtest, func(t *testing.T, output string, err error) {
				assert.Error(t, err)
				assert.Regexp(t, b.want, output)
			})
		})
	}
}

func TestTwinsOfReportedBugs(t *testing.T) {
	for _, b := range reportedBugs {
		t.Run(b.name, func(t *testing.T) {
			runAll(t, b.drawTwin, share(*correct, 100, 1), b.subtest, func(t *testing.T, output string, err error) {
				assert.NoError(t, err, output)
				assert.Contains(t, output, "--- PASS: TestTwinsOfReportedBugs/"+b.name+"/"+b.subtest)
			})
		})
	}
}
