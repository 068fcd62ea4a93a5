package inject

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/search/plan"
	"github.com/fakekafka/fakekafka/internal/search/schedule"
)

func TestUnreadablePartitionDoesNotMoveFromAChildToAFunction(t *testing.T) {
	started := make(chan *fakekafka.Process, 1)
	fakekafka.Start(t, fakekafka.InMemoryNetwork()).Go("other", func(_ context.Context, p *fakekafka.Process) error {
		started <- p
		return nil
	})
	other := <-started
	in := &injector{anyInstance: true, baseline: plan.Baseline{
		Groups: map[string]string{"child": "g", "function": "g"}, Children: map[string]bool{"child": true},
	}}
	for _, c := range []struct {
		kind    schedule.Kind
		from    string
		toChild bool
		want    string
	}{
		{schedule.UnreadablePartition, "child", false, "child"},
		{schedule.UnreadablePartition, "child", true, "other"},
		{schedule.UnreadablePartition, "function", false, "other"},
		{schedule.CrashAfter, "child", false, "other"},
	} {
		to := &incarnation{process: other, group: "g", Controls: core.Controls{HasChild: func() bool { return c.toChild }}}
		moved := in.forClient(schedule.Fault{Kind: c.kind, Step: schedule.Step{Process: c.from}}, &client{incarnation: to})
		require.Equal(t, c.want, moved.Step.Process, c)
	}
}
