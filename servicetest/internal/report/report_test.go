package report

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/check/match"
	"github.com/fakekafka/fakekafka/internal/text/display"
	"github.com/fakekafka/fakekafka/servicetest/internal/verdict"
)

var rewrite = flag.Bool("rewrite", false, "write the texts to testdata")

func requireText(t *testing.T, name, got string) {
	path := filepath.Join("testdata", name+".txt")
	if *rewrite {
		require.NoError(t, os.WriteFile(path, []byte(got), 0o644))
	}
	want, err := os.ReadFile(path)
	require.NoError(t, err)
	require.Equal(t, string(want), got)
}

func at(ms int) time.Time { return time.Unix(0, 0).Add(time.Duration(ms) * time.Millisecond) }

// input returns the input at an offset of partition 0. Its number is twice that offset.
func input(offset int64) *verdict.Input {
	in := &verdict.Input{Number: int(2 * offset), Record: fakekafka.KV("key", fmt.Sprint("order ", 2*offset)), Effects: 1}
	in.Record.Offset = offset
	return in
}

func (e *Evidence) add(ms int, kind model.EventKind, client, cause string) {
	e.Events = append(e.Events, model.Event{At: at(ms), Kind: kind, ClientID: client, Cause: cause})
}

func (e *Evidence) commit(ms int, client string, partition int32, offset int64) {
	e.Events = append(e.Events, model.Event{
		At: at(ms), Kind: model.EventCommitted, ClientID: client, Offset: offset, Partitions: map[string][]int32{"in": {partition}},
	})
}

// deployment is a long run. Instance a commits past offsets 101 and 102 while it stops, and b goes
// on.
func deployment() *Evidence {
	e := &Evidence{
		Contract: verdict.Contract{In: "in", Out: "out", DeadLetters: []string{"dead"}},
		InputAt:  func(p verdict.Place) *verdict.Input { return input(p.Offset) },
		Owners:   map[int32]string{0: "b"}, IsDatabase: true, Start: at(0), Numbers: display.NoNumbers,
		Notes: []Note{
			{At: at(1), Text: "2 instances had started"},
			{At: at(1100), Text: `instance "a" was told to stop`},
			{At: at(5000), Text: `instance "b" was told to stop`},
		},
		Fetches: []Fetch{{at(1090), "a", 0, 101, 102}, {at(1500), "b", 0, 103, 110}, {at(1600), "a", 0, 110, 110}},
		Writers: map[verdict.Place]string{{}: "a", {Offset: 7}: "b", {Partition: 1}: "b"},
	}
	for _, name := range []string{"a", "b"} {
		e.add(5, model.EventJoined, name, "")
		e.add(5, model.EventSynced, name, "")
	}
	for i := range 101 {
		e.commit(10+10*i, "a", 0, int64(i+1))
		e.commit(15+10*i, "b", 1, int64(i+1))
	}
	e.commit(1120, "a", 0, 103)
	e.add(1130, model.EventLeft, "a", "it is shutting down")
	for i := range 20 {
		e.add(1200+200*i, model.EventRebalance, "", fmt.Sprint("reason ", i))
		e.commit(1300+200*i, "b", 1, int64(200+i))
	}
	return e
}

func lost() verdict.Finding {
	return verdict.Finding{
		Kind: verdict.Lost, Rule: verdict.NoEffect, Input: input(101),
		Unfinished: verdict.Unfinished{WithoutResult: []int{202, 204}, Sent: 440, IsCommitted: true},
	}
}

func (e *Evidence) problem(f verdict.Finding) *Problem {
	p := e.Describe(f)
	e.Explain(p, f.Input)
	return p
}

func TestOneBugInEverySubtest(t *testing.T) {
	var r Report
	text := ""
	for _, name := range []string{"RollingRestart", "ScaleOut", "Zombie", "BrokerRestart", "Faults"} {
		p := deployment().problem(lost())
		if name == "Faults" {
			p.Event, p.Cause, p.Replay = "a crashed", "a committed too early", []string{"replay: go test"}
		}
		text += r.Add(name, p)
	}
	requireText(t, "one_bug", text+r.Summary())
}

func TestLossIsCompleteAfterOtherProblems(t *testing.T) {
	var r Report
	e := deployment()
	notLeft := &Problem{Kind: verdict.NotLeft}
	notLeft.SetMessage("wanted a to have left\n    process \"a\" was ended by SIGTERM\n")
	e.Explain(notLeft, nil)
	text := r.Add("RollingRestart", notLeft)
	require.Empty(t, r.Summary())

	exited := e.problem(verdict.Finding{Kind: verdict.Stuck, Rule: verdict.NoEffect, Input: input(111), Unfinished: verdict.Unfinished{WithoutResult: []int{222}, Sent: 440}})
	exited.LeadWithExit("b")
	text += r.Add("BrokerRestart", exited) + r.Add("Faults", e.problem(lost()))
	requireText(t, "three_bugs", text+r.Summary())
}

func TestRepeatedJoins(t *testing.T) {
	e := deployment()
	e.Events, e.Notes = nil, e.Notes[:1]
	e.Fetches = []Fetch{{at(2), "a", 1, 0, 50}}
	for i := range 6 { // a rejoins as often as b, but only b fetches again each time
		e.add(100*i+10, model.EventRejoined, "a", "")
		e.add(100*i+10, model.EventJoined, "b", "")
		e.Fetches = append(e.Fetches, Fetch{at(100*i + 20), "b", 0, 3, 3 + int64(i/4)})
		e.add(100*i+30, model.EventLeft, "b", "")
	}
	f := verdict.Finding{Kind: verdict.Stuck, Rule: verdict.NoEffect, Input: input(3), Unfinished: verdict.Unfinished{WithoutResult: []int{6}, Sent: 10}}
	requireText(t, "rejoins", new(Report).Add("Backlog", e.problem(f)))
}

func TestEachRule(t *testing.T) {
	output := func(partition int32, offset int64) *match.Record {
		return &match.Record{Key: []byte("key"), Value: []byte("receipt"), Partition: partition, Offset: offset}
	}
	wanted, filtered := &match.Pattern{Key: []byte("key"), Value: []byte("bill")}, input(110)
	filtered.Effects = 0
	unfinished := verdict.Unfinished{WithoutResult: []int{1, 2, 3, 4, 5, 6, 7, 8, 9, 10}, WithoutCommit: []int{0}, Sent: 20}
	parked := verdict.Unfinished{WithoutResult: []int{202}, Sent: 440, IsCommitted: true, IsParked: true}
	removed := verdict.Unfinished{WithoutResult: []int{2}, Sent: 440, IsCommitted: true, WasRemoved: true}
	e := deployment()
	e.OtherTopics = []string{"retries"}
	e.InputAt = func(p verdict.Place) *verdict.Input { return map[int64]*verdict.Input{49: {Number: 98}}[p.Offset] }
	text := ""
	for _, f := range []verdict.Finding{
		{Rule: verdict.NoOutput, Input: input(105), Other: input(104), Wanted: wanted, Unfinished: unfinished},
		{Rule: verdict.NoOutput, Input: input(101), Wanted: wanted, Unfinished: parked},
		{Rule: verdict.NoEffect, Input: input(1), Unfinished: removed},
		{Rule: verdict.NoLetter, Input: input(50), Unfinished: lost().Unfinished},
		{Rule: verdict.NoCommit, Input: filtered, Unfinished: unfinished},
		{Rule: verdict.UnknownOutput, Record: output(0, 3), Input: input(1), Wanted: wanted, Differences: []string{"value: differs"}},
		{Rule: verdict.UnwantedEffect, Input: filtered},
		{Rule: verdict.HandledAborted, Input: input(1)},
		{Rule: verdict.DuplicateOutput, Input: input(110), Earlier: output(0, 3), Record: output(0, 8)},
		{Rule: verdict.DuplicateEffect, Input: input(105), Effects: 2},
		{Rule: verdict.DuplicateLetter, Input: input(105)},
		{Rule: verdict.OutOfOrder, Input: input(1), Other: input(2), Earlier: output(0, 3), Record: output(0, 8)},
		{Rule: verdict.SplitKey, Input: input(2), Other: input(1), Earlier: output(0, 3), Record: output(1, 0)},
		{Rule: verdict.CommitBeyondEnd, Commit: verdict.Place{Offset: 103}, Bound: 102},
		{Rule: verdict.CommitMovedBack, Commit: verdict.Place{Offset: 3}, Bound: 9},
		{Rule: verdict.SameMatchers, Input: input(2), Other: input(1), Wanted: wanted},
		{Rule: verdict.SameMatchers, Input: input(2), Other: input(1), Record: output(0, 3)},
		{Rule: verdict.InvalidMatcher, Input: input(0), Err: os.ErrInvalid},
	} {
		text += e.Describe(f).text(true)
	}
	requireText(t, "rules", text)
}

func TestLongMessageKeepsItsStartAndEnd(t *testing.T) {
	var p Problem
	p.SetMessage("exit status 1\nfirst\n" + strings.Repeat("noise\n", 500) + "last")
	p.ShortenMessage("")
	require.Equal(t, "exit status 1", p.Headline)
	require.Equal(t, []string{"first", "noise", "noise", "noise", "noise", "… 493 lines", "noise", "noise", "noise", "last"}, p.Message)
}

func TestErrorOfAnInstanceFollowsAnExpiry(t *testing.T) {
	e := deployment()
	e.add(4000, model.EventExpired, "b", "before the event")
	e.add(9000, model.EventExpired, "a", "it did not join again")
	p := &Problem{Kind: verdict.Other}
	e.Explain(p, nil)
	require.Equal(t, []string{`at +9.000s, a member of instance "a" had expired: it did not join again`}, p.Facts)
}

func TestPanicKeepsTheFrameThatCausedIt(t *testing.T) {
	var p Problem
	defer func() {
		p.SetMessage(fmt.Sprintf("panic: %v\n%s", recover(), debug.Stack()))
		require.Contains(t, p.Message[0], "report.TestPanicKeepsTheFrameThatCausedIt(")
		require.Contains(t, p.Whole, "debug.Stack")
	}()
	panic("boom")
}

func TestEventOfAnExtraEffect(t *testing.T) {
	e := deployment()
	e.Notes = append(e.Notes, Note{At: at(9000), Text: "the end", IsFinal: true})
	eventOf := func(offset int64, span Span) string {
		e.Extras = map[int]Span{input(offset).Number: span}
		return e.problem(verdict.Finding{Kind: verdict.Duplicate, Rule: verdict.DuplicateEffect, Input: input(offset)}).Event
	}
	require.Equal(t, "2 instances had started", eventOf(105, Span{0, 0}))
	require.Equal(t, "the end", eventOf(105, Span{3, 3}))
	require.Equal(t, `instance "b" was told to stop`, eventOf(105, Span{0, 3}))
	require.Equal(t, `instance "a" was told to stop`, eventOf(110, Span{0, 3}), "it was fetched again after that")
}

func TestCommitThatMovesBack(t *testing.T) {
	e := deployment()
	e.commit(6000, "a", 0, 100)
	const want = `instance "a" committed offset 103 of in-0 at +1.120s, and instance "a" moved it back to 100 at +6.000s`
	for _, rule := range []verdict.Rule{verdict.UndoneCommit, verdict.StaleCommits} {
		require.Equal(t, want, e.Describe(verdict.Finding{Kind: verdict.BadCommit, Rule: rule, Commit: verdict.Place{Offset: 100}}).Cause)
	}
	require.Equal(t, want, e.Describe(verdict.Finding{Kind: verdict.Uncommitted, Rule: verdict.NoCommit, Input: input(102)}).Cause)
	require.Empty(t, e.Describe(verdict.Finding{Kind: verdict.Uncommitted, Rule: verdict.NoCommit, Input: input(103)}).Cause)
}

func TestLaterProblemHasItsStateAndLog(t *testing.T) {
	var r Report
	r.Add("Faults", deployment().problem(lost()))
	p := &Problem{Kind: verdict.Stuck, Facts: make([]string, 50), State: []string{"state of a"}, Log: []string{"cannot decode"}, Later: []string{"dump"}}
	require.Regexp(t, `state of a\s+log:\s+cannot decode\s+afterwards:\s+dump\n$`, r.Add("OddInput", p))
	require.Regexp(t, `^probably the same .*\s+afterwards:\s+dump\n$`, r.Add("Zombie", p))
}

func TestAdviceForAbortedInputCanBeFollowed(t *testing.T) {
	for _, e := range []Evidence{{IsKafkaGo: true}, {AsksForCommitted: true}} {
		require.NotContains(t, e.causeOfAborted(), "needs the isolation level")
		require.Contains(t, e.causeOfAborted(), "Service.Skip")
	}
}

func TestRisksAreListedOnce(t *testing.T) {
	var r Report
	require.Empty(t, r.Risks())
	r.AddRisk("Zombie", Risk{"late", "b was late"})
	r.AddRisk("Backlog", Risk{"acks", "acks=1"})
	r.AddRisk("Churn", Risk{"late", "a was late"})
	r.AddRisk("Churn", Risk{"late", "b was late"})
	require.Equal(t, "2 risks:\n    Zombie, Churn: b was late\n    Backlog: acks=1\n", r.Risks())
}

func TestLossNamesTheRetryTopic(t *testing.T) {
	e := deployment()
	e.RetryTopics = []string{"retry"}
	for want, found := range map[string][]Retry{
		"no record names or contains it in the other topics that the service reads: retry":                   nil,
		"it had reached retry-0, offset 0, which the service reads; the group has not committed that record": {{Topic: "retry"}},
	} {
		e.RetriesOf = func(*verdict.Input) []Retry { return found }
		require.Contains(t, e.Describe(lost()).Facts, want)
	}
}

func TestLossesWithDifferentCausesAreNotMerged(t *testing.T) {
	for name, change := range map[string]func(*Evidence, *verdict.Finding){
		"event":       func(e *Evidence, _ *verdict.Finding) { e.Notes[1].Text = "a write had failed" },
		"fetch":       func(e *Evidence, _ *verdict.Finding) { e.Fetches = nil },
		"removal":     func(_ *Evidence, f *verdict.Finding) { f.Unfinished.WasRemoved = true },
		"parking":     func(_ *Evidence, f *verdict.Finding) { f.Unfinished.IsParked = true },
		"dead letter": func(_ *Evidence, f *verdict.Finding) { f.Rule = verdict.NoLetter },
	} {
		t.Run(name, func(t *testing.T) {
			var r Report
			r.Add("RollingRestart", deployment().problem(lost()))
			e, f := deployment(), lost()
			change(e, &f)
			require.Regexp(t, `^input 202 .* committed past it\n +cause: .*\n +event: (?s:.*)timeline:`, r.Add("ScaleOut", e.problem(f)))
			require.Contains(t, r.Summary(), "2 problems")
		})
	}
}

func TestThirdLossIsBrief(t *testing.T) {
	var r Report
	text := ""
	for _, event := range []string{"first", "second", "third"} {
		p := deployment().problem(lost())
		p.Event, p.Replay = event, []string{"replay: go test"}
		text = r.Add(event, p)
	}
	require.Regexp(t, `committed past it\n +cause: .*\n +event: third\n(?s:.*)replay: `, text)
	require.NotContains(t, text, "timeline")
}

func TestTimelineHasTheGuiltyCommit(t *testing.T) {
	for want, f := range map[string]verdict.Finding{
		"committed in 0 at 103": {Kind: verdict.BadCommit, Rule: verdict.CommitBeyondEnd, Commit: verdict.Place{Offset: 103}, Bound: 102},
		"committed in 1 at 7":   {Kind: verdict.BadCommit, Rule: verdict.CommitMovedBack, Commit: verdict.Place{Partition: 1, Offset: 7}, Bound: 101},
	} {
		var r Report
		e := deployment()
		r.Add("Zombie", e.problem(stuck(111)))
		i := slices.IndexFunc(e.Events, func(event model.Event) bool { return event.Partitions != nil && event.Offset == 200 })
		e.Events[i].Offset = 7
		require.Contains(t, r.Add("Backlog", e.problem(f)), want)
	}
	p := deployment().problem(lost())
	p.SetSteps([]string{"the fault"})
	require.Equal(t, []string{"the fault", `the commit: instance "a" committed offset 103 of in-0 at +1.120s`}, p.Timeline)
}
