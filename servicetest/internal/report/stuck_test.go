package report

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/servicetest/internal/verdict"
)

// In a deployment, b owns partition 0 and has fetched its offsets 103 to 110.

func stuck(offset int64) verdict.Finding {
	return verdict.Finding{Kind: verdict.Stuck, Rule: verdict.NoEffect, Input: input(offset)}
}

func TestBlockerLeadsOnlyIfItWasFetched(t *testing.T) {
	e, f := deployment(), stuck(106)
	f.Unfinished.Blocker = input(105)
	p := e.problem(f)
	require.Equal(t, `input 210 (in-0, offset 105) blocks its partition; it was fetched, and instance "b" owns its partition`, p.Headline)
	require.Contains(t, p.Cause, `"key"="order 210"`)
	require.Equal(t, "input 210 (in-0, offset 105)", p.Input)
	require.Contains(t, p.Facts[0], "input 212 (in-0, offset 106) has no effect")

	e.Fetches = nil
	require.Contains(t, e.problem(f).Headline, "input 212 ")
}

func TestStoppedFetching(t *testing.T) {
	const old, now, fetched, unfetched = 1500, 20_000, 105, 111
	for _, c := range []struct {
		name      string
		input     int64
		position  *Position
		lastFetch int
		want      string
	}{
		{"one partition", unfetched, &Position{At: at(old), Offset: 103}, now,
			`instance "b" has stopped fetching in-0, but still sends other fetches; its last fetch of that partition was at +1.500s, from offset 103`},
		{"all partitions, after an error", unfetched, &Position{at(old), 111, wire.OffsetOutOfRange}, old,
			`instance "b" has stopped fetching in-0, and sends no other fetches; its last fetch of that partition was at +1.500s, from offset 111, and failed with OFFSET_OUT_OF_RANGE`},
		{"never", unfetched, nil, now, `instance "b" has never fetched in-0, but still sends other fetches`},
		{"a seek", unfetched, &Position{At: at(old), Offset: 112}, now, `instance "b" fetches in-0 from offset 112, which is past the input`},
		{"it still asks", unfetched, &Position{At: at(now), Offset: 111}, now, ""},
		{"the service is blocked", fetched, &Position{At: at(old), Offset: 103}, old,
			`instance "b" has sent no fetch since +1.500s; it may be blocked, or have stopped polling`},
	} {
		t.Run(c.name, func(t *testing.T) {
			e := deployment()
			e.Now, e.LastFetches = at(now), map[string]time.Time{"b": at(c.lastFetch)}
			if c.position != nil {
				e.Positions = map[Reader]Position{{"b", 0}: *c.position}
			}
			require.Equal(t, c.want, e.Describe(stuck(c.input)).Cause)
		})
	}
}

func TestIdlePartitionInAFetchSessionIsNoCause(t *testing.T) {
	e := deployment()
	e.Activity = Activity{Now: at(20_000), LastFetches: map[string]time.Time{"b": at(20_000)}, Positions: map[Reader]Position{{"b", 0}: {At: at(1500), Offset: 111}}}
	require.Contains(t, e.Describe(stuck(105)).Cause, "has stopped fetching", "an input is waiting at its position")
	e.InputAt = func(verdict.Place) *verdict.Input { return nil }
	require.Empty(t, e.Describe(stuck(105)).Cause)
}

func TestCommitOfAnotherTopic(t *testing.T) {
	e := deployment()
	cause := func(c OtherCommit) string {
		e.OtherCommits = map[string]OtherCommit{"other": c}
		return e.Describe(verdict.Finding{Kind: verdict.Uncommitted, Rule: verdict.NoCommit, Input: input(105)}).Cause
	}
	require.Equal(t, `instance "b" commits offsets of the topic "other", which it does not read; the commit of an input must name the topic "in"`,
		cause(OtherCommit{At: at(1600), By: "b"}))
	require.Empty(t, cause(OtherCommit{At: at(1400), By: "b"}), "it precedes the fetch")
	retry := OtherCommit{At: at(1600), By: "b", IsRead: true}
	require.Empty(t, cause(retry))
	e.Events = nil
	require.Equal(t, `instance "b" commits offsets of the topic "other", and has committed none of "in"`, cause(retry))
}

func TestKnownProblemHidesNoCause(t *testing.T) {
	var r Report
	r.Add("Zombie", &Problem{Kind: verdict.Stuck})
	require.Contains(t, r.Add("Backlog", deployment().problem(stuck(111))), "cause: ")
	require.Contains(t, r.Add("Trickle", deployment().problem(stuck(111))), "the same problem as in Backlog")
}
