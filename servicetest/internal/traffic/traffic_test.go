package traffic

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/servicetest/internal/report"
	"github.com/fakekafka/fakekafka/servicetest/internal/verdict"
)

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
		NewSender(t, k, "in", Source{Input: c.input}, func(verdict.Input) {}).SendToAll(1)
		require.Equal(t, c.want, core.Of(k).RecordCounts("in"))
	}
}

func TestOmittedInputIsNeverSentLater(t *testing.T) {
	var sent []string
	s := NewSender(t, fk.Start(t, fk.Topic("in", 1)), "in", Source{
		Input:  func(i int) fk.Record { return fk.V(fmt.Sprint(i)) },
		Stored: func(i int) (int, int) { return 0, i / 2 },
	}, func(in verdict.Input) { sent = append(sent, fmt.Sprint(in.Number, "@", in.Record.Offset)) })
	require.True(t, s.SkipTo(true))
	s.Send(1)
	s.SendAhead()()
	require.Equal(t, []string{"2@0", "3@1", "4@2"}, sent)
}

func TestObserverReadsOnlyCommittedOutput(t *testing.T) {
	k := fk.Start(t, fk.Topic("in", 1), fk.Topic("out", 1))
	o := NewObserver(t, k, "g", verdict.Contract{In: "in", Out: "out"}, Source{})
	require.NoError(t, core.Of(k).ProduceInTransaction("out", fk.V("aborted"), false))
	k.Topic("out").Produce(fk.V("committed"))
	outputs := o.Read(nil, nil).Outputs
	require.Len(t, outputs, 1)
	require.Equal(t, "committed", string(outputs[0].Value))
	require.Empty(t, o.Read(nil, nil).Outputs)
}

func TestObserverQueriesNoInputBehindOneThatBlocks(t *testing.T) {
	k := fk.Start(t, fk.Topic("in", 1))
	o := NewObserver(t, k, "g", verdict.Contract{In: "in"}, Source{Stored: func(i int) (int, int) { return min(i, 1), 1 }})
	inputs := []*verdict.Input{{Number: 0, Effects: 1}, {Number: 1, Effects: 1}}
	require.Len(t, o.Read(inputs, []bool{true, true}).Stored, 1)
	require.Len(t, o.Read(inputs, []bool{false, true}).Stored, 2)
	require.Len(t, o.Read(inputs, nil).Stored, 2)
}

func TestVariants(t *testing.T) {
	valid := fk.KV("k", `{"id":"x","lines":[{"n":12345678901234567890}]}`).With("h", "v")
	large := letters(3)
	got := map[string]string{}
	for _, v := range variantsOf(valid, len(valid.Value)+3, false) {
		r := valid
		v.apply(&r)
		got[v.name] = fmt.Sprintf("%s %d %v %s", r.Key, len(r.Headers), r.Value == nil, r.Value)
	}
	const usual, lines = "k 1 false ", `"lines":[{"n":12345678901234567890}]`
	require.Equal(t, map[string]string{
		"a null value (a tombstone)":              "k 1 true ",
		"an empty value":                          usual,
		"only the first half of its value":        usual + `{"id":"x","lines":[{"n"`,
		"a value that is not UTF-8":               usual + strings.Repeat("\xff", 8),
		"the JSON value null":                     usual + "null",
		"no key":                                  ` 1 false {"id":"x",` + lines + "}",
		"no headers":                              `k 0 false {"id":"x",` + lines + "}",
		"a very large value, in an unknown field": usual + `{"id":"x",` + lines + `,"padding":"` + large + `"}`,
		`no field "id"`:                           usual + "{" + lines + "}",
		`null in the field "id"`:                  usual + `{"id":null,` + lines + "}",
		`another type in the field "id"`:          usual + `{"id":7,` + lines + "}",
		`a NUL character in the field "id"`:       usual + `{"id":"x\u0000",` + lines + "}",
		`a very large value in the field "id"`:    usual + `{"id":"x` + large + `",` + lines + "}",
		`no field "lines"`:                        usual + `{"id":"x"}`,
		`null in the field "lines"`:               usual + `{"id":"x","lines":null}`,
		`another type in the field "lines"`:       usual + `{"id":"x","lines":"text"}`,
		`no field "lines.n"`:                      usual + `{"id":"x","lines":[{}]}`,
		`null in the field "lines.n"`:             usual + `{"id":"x","lines":[{"n":null}]}`,
		`another type in the field "lines.n"`:     usual + `{"id":"x","lines":[{"n":"text"}]}`,
	}, got)
}

func TestEachVariantPrecedesAValidInputAndFitsItsTopics(t *testing.T) {
	const limit = 10_000
	k := fk.Start(t, fk.Topic("in", 3), fk.Topic("dead", 1))
	k.Topic("in").SetConfig("cleanup.policy", "compact") // it rejects a record without a key
	k.Topic("dead").SetConfig("max.message.bytes", fmt.Sprint(limit))
	var sent []verdict.Input
	s := NewSender(t, k, "in", Source{
		Input:  func(i int) fk.Record { return fk.KV(fmt.Sprint(i), fmt.Sprintf(`{"field %d":"x"}`, i)) },
		Stored: func(i int) (int, int) { return 0, i % 2 },
	}, func(in verdict.Input) { sent = append(sent, in) })
	for s.SendVariant([]string{"dead"}, func(string, fk.Record) {}) {
	}
	require.Len(t, sent, 2*(maxVariants+2), "each input has a new field, and the two headers do not count")
	largest := 0
	for pair := range slices.Chunk(sent, 2) {
		odd, valid := pair[0], pair[1]
		require.True(t, odd.Optional && !valid.Optional && valid.HasResult())
		require.Equal(t, verdict.Place{Partition: odd.Record.Partition, Offset: odd.Record.Offset + 1}, valid.Place())
		largest = max(largest, len(odd.Record.Value))
	}
	require.True(t, largest > limit/3 && largest < limit/2, largest)
}

func TestHeadersWithoutContentReachTheLog(t *testing.T) {
	k := fk.Start(t, fk.Topic("in", 1))
	own := []fk.Header{{Key: "type", Value: []byte("order")}}
	s := NewSender(t, k, "in", Source{
		Input:  func(i int) fk.Record { return fk.Record{Value: []byte("x"), Headers: own} },
		Stored: func(int) (int, int) { return 0, 1 },
	}, func(verdict.Input) {})
	for s.SendVariant(nil, func(string, fk.Record) {}) {
	}
	var got [][]fk.Header
	for _, r := range k.Topic("in").Records() {
		got = append(got, r.Headers)
	}
	for _, value := range [][]byte{nil, {}} {
		require.Contains(t, got, []fk.Header{{Key: "type", Value: []byte("order")}, {Key: "extra", Value: value}})
		require.Contains(t, got, []fk.Header{{Key: "type", Value: value}})
	}
}

func TestCompactedInputHasGaps(t *testing.T) {
	k := fk.Start(t, fk.Topic("in", 1))
	var offsets []int64
	s := NewSender(t, k, "in", Source{Input: func(i int) fk.Record { return fk.KV(fmt.Sprint(i%2), "") }},
		func(in verdict.Input) { offsets = append(offsets, in.Record.Offset) })
	require.Equal(t, 2, s.SendCompacted(10), "the third input repeats a key")
	s.SendInTransactions(1, true)
	s.SendInTransactions(1, false)
	s.Send(1)
	require.Equal(t, []int64{3, 7, 8, 10, 12}, offsets)
	var visible []int64
	for _, r := range k.Topic("in").ReadCommitted().Records() {
		visible = append(visible, r.Offset)
	}
	require.Equal(t, []int64{3, 7, 8, 12}, visible)
	info, err := k.Topic("in").Describe()
	require.NoError(t, err)
	require.Empty(t, info.Configs)
}

func TestRepeatedKey(t *testing.T) {
	var numbers []int
	s := NewSender(t, fk.Start(t, fk.Topic("in", 1)), "in", Source{
		Input:  func(i int) fk.Record { return fk.KV(fmt.Sprint(i%100), "") },
		Output: func(i int) []fk.Record { return slices.Repeat([]fk.Record{fk.V("")}, min(i, 1)) },
	}, func(in verdict.Input) { numbers = append(numbers, in.Number) })
	require.True(t, s.SendRepeatedKey())
	require.Equal(t, []int{1, 101}, numbers)
}

func TestOptionalFieldsAndLargeInputsGetVariants(t *testing.T) {
	k := fk.Start(t, fk.Topic("in", 1))
	k.Topic("in").SetConfig("max.message.bytes", "1024")
	s := NewSender(t, k, "in", Source{
		Input: func(i int) fk.Record {
			return fk.V([]string{`{"text":"` + letters(900) + `"}`, `{"coupon":"x"}`, `{}`, `{}`}[i%4])
		},
		Stored: func(int) (int, int) { return 0, 1 },
	}, func(verdict.Input) {})
	var names []string
	for s.SendVariant(nil, func(name string, _ fk.Record) { names = append(names, name) }) {
	}
	require.Subset(t, names, []string{`null in the field "coupon"`, `null in the field "text"`, `a very large value in the field "coupon"`})
	require.NotContains(t, names, `a very large value in the field "text"`)
}

// The end of a partition does not move while it has no leader.
func TestOffsetsOfInputDuringAnOutage(t *testing.T) {
	k := fk.Start(t, fk.Topic("in", 1))
	var offsets []int64
	s := NewSender(t, k, "in", Source{Input: func(int) fk.Record { return fk.V("") }},
		func(in verdict.Input) { offsets = append(offsets, in.Record.Offset) })
	s.Send(1)
	k.Broker(1).Stop()
	s.Send(2)
	s.Send(1)
	k.Broker(1).Start()
	s.Send(1)
	require.Equal(t, []int64{0, 1, 2, 3, 4}, offsets)
	require.EqualValues(t, 5, k.Topic("in").EndOffset(0))
}

func TestSendToAllValidOmitsNoValidInput(t *testing.T) {
	var numbers []int
	s := NewSender(t, fk.Start(t, fk.Topic("in", 2)), "in", Source{
		Input:  func(i int) fk.Record { return fk.KV(fmt.Sprint(i/3), "") },
		Stored: func(i int) (int, int) { return 0, min(i, 1) },
	}, func(in verdict.Input) { numbers = append(numbers, in.Number) })
	s.SendToAllValid()
	require.Equal(t, []int{1, 2, 3}, numbers)
}

func TestSamplesFindTheEventOfAnExtraEffect(t *testing.T) {
	calls, effects := 0, 1
	s := newStore(Source{Stored: func(int) (int, int) {
		calls++
		return effects, 1
	}})
	s.began = s.began.Add(-time.Hour)
	var inputs []*verdict.Input
	for i := range 30 {
		inputs = append(inputs, &verdict.Input{Number: i, Effects: 1})
		s.read(inputs[i:i+1], nil, 0)
	}
	s.sample(inputs[29:], 0)
	effects = 2
	for event := 1; event < 100; event++ {
		s.sample(inputs, event)
	}
	require.LessOrEqual(t, calls, 2*len(inputs))
	s.read(inputs[:1], nil, 100)
	s.read(inputs[29:30], nil, 100)
	require.Equal(t, report.Span{First: 1, Last: 1}, s.extras[29])
	require.Equal(t, report.Span{First: 0, Last: 100}, s.extras[0])
}
