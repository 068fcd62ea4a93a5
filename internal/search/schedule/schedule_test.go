package schedule

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
)

func TestScheduleRoundTripsAnyName(t *testing.T) {
	for _, name := range []string{"worker", "a/b#1,c:d", "it's $(x)\n", "ü %2F+", "\xff"} {
		want := Schedule{
			{CrashAfter, Step{name, fakekafka.OffsetCommit, name, 2}, Call{}}, {Delay, Step{name, fakekafka.EndTxn, "", 1}, Call{}},
			{Stall, Step{name, fakekafka.External, name, 1}, Call{1, 1}}, {Hold, Step{name, fakekafka.External, name, 3}, Call{0xffffff, 2}},
		}
		got, err := Parse(want.String())
		require.NoError(t, err)
		require.Equal(t, want, got)
		require.NotContains(t, want.Describe(), "\n")
	}
}

func TestInvalidSchedules(t *testing.T) {
	for _, text := range []string{
		"", "delay", "delay:w/Fetch", "delay:w/Fetch#0", "delay:/Fetch#1", "delay:w/Fetchh#1", "x:w/Fetch#1",
		"delay:%/Fetch#1", "delay:w/Fetch#1,", "delay:w/Fetch#1,evict:w/Fetch#1", strings.Repeat("x", 1<<20),
		"delay:w/Fetch#1@3fa9c1", "delay:w/External/a#1@", "delay:w/External/a#1@3fa9", "delay:w/External/a#1@000000",
		"delay:w/External/a#1@3fa9c1.0", "delay:w/External/a#1@3fa9c1.99999999999999999999",
	} {
		_, err := Parse(text)
		require.Error(t, err, text)
		require.Less(t, len(err.Error()), 600)
	}
}

func TestOrdinals(t *testing.T) {
	for n, want := range map[int]string{1: "1st", 2: "2nd", 3: "3rd", 4: "4th", 11: "11th", 22: "22nd", 113: "113th"} {
		require.Equal(t, want+" Produce", Step{API: fakekafka.Produce, Occurrence: n}.Phrase())
	}
}

func TestConditionsFollowAFault(t *testing.T) {
	const fault = "rejected-write:w/Produce/out#1"
	s, err := Parse(fault + ", late-input,checkpoint")
	require.NoError(t, err)
	require.Equal(t, fault+",late-input,checkpoint", s.String())
	require.Equal(t, fault, s.Faults().String())
	for _, text := range []string{"late-input", "checkpoint," + fault, fault + ",checkpoint,checkpoint", "late-input:w/Fetch/in#1"} {
		_, err := Parse(text)
		require.Error(t, err, text)
	}
}
