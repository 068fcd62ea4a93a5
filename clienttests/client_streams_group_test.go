package clienttests

import (
	"fmt"
	"os"
	"os/exec"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// TestStreamsGroup counts words exactly once while an application scales out and one of its
// instances is killed inside a transaction.
func TestStreamsGroup(t *testing.T) {
	if os.Getenv("FAKEKAFKA_BOOTSTRAP") != "" {
		t.Skip("a real broker cannot supervise processes")
	}
	t.Parallel()
	_, path := compiled(t, "WordCount")
	k := fakekafka.Start(t, fakekafka.Topic("words", 4), fakekafka.Topic("counts", 1), fakekafka.WaitLimit(2*time.Minute))
	g := k.Group("app")
	g.SetConfig("streams.num.standby.replicas", "1")
	instance := func(name string) *fakekafka.App {
		dir := t.TempDir()
		return k.Exec(name, func(*fakekafka.Process) *exec.Cmd { return exec.Command("java", javaArgs(path, "WordCount", dir)...) })
	}
	var want []fakekafka.Record
	send := func() {
		const words = 20
		for range 5 * words {
			word := fmt.Sprint("word-", len(want)%words)
			k.Topic("words").Produce(fakekafka.KV(fmt.Sprint(len(want)), word))
			want = append(want, fakekafka.KV(word, fmt.Sprint(len(want)/words+1)))
		}
	}

	first := instance("first")
	send()
	g.AwaitStable(t, 1)
	g.AwaitLag(t, 0)
	second := instance("second")
	send()
	g.AwaitStable(t, 2)
	g.AwaitLag(t, 0)
	g.RequireBalanced(t)
	for _, m := range g.State().Members {
		require.Len(t, m.ActiveTasks, 4)
		require.Len(t, m.StandbyTasks, 2)
	}

	commit := k.On(fakekafka.EndTxn).From("first").Hold()
	send()
	commit.Await(t)
	first.Crash()
	first.Process().Expire()
	commit.Release()
	send()
	g.AwaitStable(t, 1)
	g.AwaitLag(t, 0)
	second.Stop()

	counts := k.Topic("counts").ReadCommitted()
	counts.RequireRecords(t, fakekafka.AnyOrder(want...))
	counts.RequireNoMore(t)
	g.RequireNoDoubleOwner(t)
	g.RequireNothingSkipped(t)
	g.RequireSafeCommits(t)
}
