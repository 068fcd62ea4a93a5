package verdict

import (
	"fmt"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/match"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
)

// A service is played by the test. All inputs have one key, and input 2 has no result.
type service struct {
	*Ledger
	rows map[int]int
}

func inputOf(i int) fk.Record  { return fk.KV("key", fmt.Sprintf(`{"in":%d}`, i)) }
func outputOf(i int) fk.Record { return fk.JSON(fmt.Sprintf(`{"out":%d}`, i)).WithKey("key") }

func (s service) write(numbers ...int) {
	for _, i := range numbers {
		s.k.Topic("out").Produce(outputOf(i).On(0))
	}
}

func (s service) park(letters ...fk.Record) { s.k.Topic("dead").Produce(letters...) }
func (s service) commit(offset int64)       { s.k.Group("g").SetCommitted("in", map[int32]int64{0: offset}) }

// judge sends and commits three inputs, stores their effects, calls play, and returns the failure.
func judge(t *testing.T, invalid *sync.Map, play func(service)) string {
	k := fk.Start(t, fk.Topic("in", 1), fk.Topic("out", 2), fk.Topic("dead", 1))
	return faketb.FatalMessage(t, func(tb testing.TB) {
		rows := map[int]int{}
		outputs := func(i int) []fk.Record {
			if i == 2 {
				return nil
			}
			return []fk.Record{outputOf(i)}
		}
		s := service{New(tb, k, Contract{
			Group: "g", In: "in", Out: "out", DeadLetters: []string{"dead"}, Ordered: true, Invalid: invalid, Input: inputOf, Output: outputs,
			Stored: func(_ testing.TB, _ *fk.Cluster, i int) (int, int) { return rows[i], len(outputs(i)) },
		}), rows}
		s.Send(3)
		s.commit(3)
		rows[0], rows[1] = 1, 1
		play(s)
		s.Update()
		if !s.DoneSoFar()() {
			s.FailUnfinished("the test has ended")
		}
		s.Close()
	})
}

func TestVerdict(t *testing.T) {
	const input1 = "input 1 (in-0, offset 1) "
	byPlace := fk.V("failed").With("source-topic", "in").With("source-partition", "0").With("source-offset", "1")
	for _, c := range []struct {
		name string
		play func(service)
		want string // empty if it passes
	}{
		{"correct", func(s service) { s.write(0, 1) }, ""},
		{"lost", func(s service) { s.write(0) }, input1 + "has no output; an instance committed past it"},
		{"uncommitted", func(s service) { s.write(0, 1); s.commit(1) }, input1 + "is not committed; no instance owns"},
		{"commit moves back", func(s service) { s.write(0, 1); s.Update(); s.commit(0) }, "has moved back from 3 to 0"},
		{"commit beyond the end", func(s service) { s.write(0, 1); s.commit(4) }, "committed offset 4 of in-0, which ends at 3"},
		{"output of a filtered input", func(s service) { s.write(0, 1, 2) }, "the output of no input"},
		{"duplicate", func(s service) { s.write(0, 1, 1) }, input1 + "has a duplicate output, although nothing was disturbed"},
		{"excused duplicate", func(s service) { s.Disturb(); s.write(0, 1, 0) }, ""},
		{"forbidden duplicate", func(s service) { s.Disturb(); s.ExactlyOnce = true; s.write(0, 1, 1) }, "although ExactlyOnce"},
		{"reordered", func(s service) { s.Disturb(); s.write(1, 0, 1) }, "that of input 0 (in-0, offset 0) is after that of input 1"},
		{"split key", func(s service) { s.write(0); s.k.Topic("out").Produce(outputOf(1).On(1)) }, "in another partition"},
		{"any order", func(s service) { s.Ordered = false; s.write(1, 0) }, ""},
		{"overlapping matchers", func(s service) {
			s.Output = func(int) []fk.Record { return []fk.Record{fk.AnyRecord()} }
			s.Send(1)
			s.write(0)
		}, "inputs 0 and 3 cannot be told apart"},

		{"aborted input is ignored", func(s service) { s.SendAborted(2); s.write(0, 1) }, ""},
		{"aborted input is handled", func(s service) { s.SendAborted(2); s.write(0, 1, 4) }, "input 4 (in-0, offset 5) was handled, although"},
		{"aborted output", func(s service) { s.write(0); s.core.ProduceAborted("out", outputOf(1)) }, "has no output"},
		{"aborted duplicate", func(s service) { s.core.ProduceAborted("out", outputOf(1)); s.write(0, 1) }, ""},

		{"parked input", func(s service) { s.Disturb(); s.write(0); s.park(inputOf(1)) }, ""},
		{"parked output", func(s service) { s.Disturb(); s.write(0); s.park(outputOf(1)) }, ""},
		{"parked in an envelope", func(s service) { s.Disturb(); s.write(0); s.park(fk.V(`{"record":{"in":1}}`)) }, ""},
		{"parked by its place", func(s service) { s.Disturb(); s.write(0); s.park(byPlace) }, ""},
		{"another one is parked", func(s service) { s.Disturb(); s.write(0); s.park(inputOf(0), fk.V("?")) }, "1 dead letter could not be matched"},
		{"parked without a cause", func(s service) { s.rows[1] = 0; s.write(0); s.park(inputOf(1)) }, "it was parked, although nothing"},
		{"parked after the recovery", func(s service) {
			s.Disturb()
			s.ForbidParking()
			s.Send(1)
			s.write(0, 1)
			s.park(inputOf(3))
			s.commit(4)
		}, "it was parked, although nothing"},
		{"parked in a chain", func(s service) {
			s.DeadLetters, s.cursors["retry"] = []string{"retry", "dead"}, match.Cursor{}
			s.k.Topic("retry").Create(1)
			s.k.Topic("retry").Produce(inputOf(2))
			s.park(inputOf(2))
			s.write(0, 1)
		}, ""},
		{"parked twice", func(s service) { s.write(0, 1); s.park(inputOf(2), inputOf(2)) }, "was parked twice"},
		{"parked and written", func(s service) { s.Disturb(); s.ExactlyOnce = true; s.write(0, 1); s.park(outputOf(1)) }, "both parked and handled"},

		{"lost effect", func(s service) { s.write(0, 1); s.rows[1] = 0 }, input1 + "has no effect in the database"},
		{"undone effect", func(s service) { s.write(0, 1); s.Update(); s.rows[1] = 0 }, input1 + "has no effect in the database"},
		{"late repeated effect", func(s service) { s.write(0, 1); s.Update(); s.rows[1] = 2 }, input1 + "has a duplicate effect"},
		{"excused repeated effect", func(s service) { s.Disturb(); s.write(0, 1); s.rows[1] = 2 }, ""},
		{"effect of a filtered input", func(s service) { s.write(0, 1); s.rows[2] = 1 }, "should have none"},
		{"old effect", func(s service) { s.rows[3] = 1; s.Send(1) }, "for input 3 before it is sent"},
	} {
		t.Run(c.name, func(t *testing.T) {
			got := judge(t, new(sync.Map), c.play)
			require.Contains(t, got, c.want)
			require.Equal(t, c.want == "", got == "", got)
		})
	}
}

func TestInvalidInputMustAlwaysBeParked(t *testing.T) {
	var invalid sync.Map
	require.Empty(t, judge(t, &invalid, func(s service) { s.write(0, 1); s.park(inputOf(2)) }))
	require.Contains(t, judge(t, &invalid, func(s service) { s.Disturb(); s.write(0, 1) }), "input 2 (in-0, offset 2) has no dead letter")
}

func TestInputReachesAllPartitions(t *testing.T) {
	for _, c := range []struct {
		input func(int) fk.Record
		want  []int64
	}{
		{func(i int) fk.Record { return fk.KV(fmt.Sprint(i/2), "") }, []int64{2, 2, 1}},
		{func(int) fk.Record { return fk.V("") }, []int64{1, 1, 1}},
		{func(i int) fk.Record { return fk.KV(fmt.Sprint(i), "").On(2) }, []int64{0, 0, 1}},
	} {
		k := fk.Start(t, fk.Topic("in", 3))
		New(t, k, Contract{In: "in", Input: c.input}).SendToAll(1)
		require.Equal(t, c.want, core.Of(k).RecordCounts("in"))
	}
}
