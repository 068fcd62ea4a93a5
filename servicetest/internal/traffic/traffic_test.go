package traffic

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core"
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

func TestOmittedInputIsSentLater(t *testing.T) {
	var sent []string
	s := NewSender(t, fk.Start(t, fk.Topic("in", 1)), "in", Source{
		Input:  func(i int) fk.Record { return fk.V(fmt.Sprint(i)) },
		Stored: func(i int) (int, int) { return 0, i / 2 },
	}, func(in verdict.Input) { sent = append(sent, fmt.Sprint(in.Number, "@", in.Record.Offset)) })
	require.True(t, s.SkipTo(true))
	s.Send(1)
	s.SendAllBelow(4)
	require.Equal(t, []string{"2@0", "0@1", "1@2", "3@3"}, sent)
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
