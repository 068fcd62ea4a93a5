package verdict

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// stuckAt sends the partitions in turn, and returns the places of the finding's input and of its
// blocker. Each letter is an input: H is handled, w is waiting, o is optional, and any other is the
// value of an input without a result.
func stuckAt(t *testing.T, partitions ...string) string {
	c := New(Contract{In: "in", Partitions: len(partitions)})
	var stored []Stored
	for p, inputs := range partitions {
		for offset, letter := range inputs {
			in := Input{Number: int(c.Mark()), Optional: letter == 'o'}
			in.Record = fakekafka.KV("key", fmt.Sprintf("%c %d", letter, in.Number))
			in.Record.Partition, in.Record.Offset = int32(p), int64(offset)
			if strings.ContainsRune("Hwo", letter) {
				in.Effects = 1
			}
			if letter == 'H' {
				stored = append(stored, Stored{in.Number, 1})
			}
			require.Empty(t, c.Sent(in))
		}
	}
	require.Empty(t, c.Observe(Observation{Stored: stored}))
	f := c.Unfinished(c.Mark())
	require.Equal(t, Stuck, f.Kind)
	if blocker := f.Unfinished.Blocker; blocker != nil {
		return fmt.Sprint(f.Input.Place(), " behind ", blocker.Place())
	}
	return fmt.Sprint(f.Input.Place())
}

func TestInputAtWhichTheServiceHasStopped(t *testing.T) {
	for _, c := range []struct {
		name       string
		partitions []string
		want       string
	}{
		{"the oldest", []string{"ww", "ww"}, "{0 0}"},
		{"a valid input stops all partitions", []string{"ww", "Hww"}, "{1 1}"},
		{"an invalid input", []string{"Hxw"}, "{0 2} behind {0 1}"},
		{"an invalid input stops all partitions", []string{"ww", "xw"}, "{1 1} behind {1 0}"},
		{"an invalid input ends its partition", []string{"ww", "Hx"}, "{0 0} behind {1 1}"},
		{"a variant", []string{"oHow"}, "{0 3} behind {0 2}"},
		{"a later result clears an invalid input", []string{"xwH"}, "{0 1}"},
		{"another of its shape clears it", []string{"xH", "Hxw"}, "{1 2}"},
		{"one of another shape does not", []string{"xH", "Hxyw"}, "{1 3} behind {1 2}"},
		{"an invalid input that the service has not reached", []string{"xw", "Hwx"}, "{1 1}"},
	} {
		t.Run(c.name, func(t *testing.T) { require.Equal(t, c.want, stuckAt(t, c.partitions...)) })
	}
}
