//go:build long || e2e

package assertions

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kadm"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// A member that starts at the log end reads two records and stops. The group ends, and the member returns.
func TestWhatAnEndedGroupHasReceived(t *testing.T) {
	expire := func(f fixture) { require.NoError(f.t, f.k.FastForward(2*time.Hour)) }
	remove := func(f fixture) {
		_, err := kadm.NewClient(f.client("admin")).DeleteGroup(f.t.Context(), "g")
		require.NoError(f.t, err)
	}
	for name, c := range map[string]struct {
		commits bool
		end     func(fixture)
		missed  int    // records that arrive in the meantime
		want    string // a part of the only finding
	}{
		"expired after a commit":    {true, expire, 0, ""},
		"expired without a commit":  {false, expire, 0, ""},
		"expired and misses one":    {true, expire, 1, "never sent offset 2,"},
		"never commits, misses one": {false, expire, 1, "never sent offset 2,"},
		"deleted":                   {false, remove, 0, "never sent offsets 0-1,"},
	} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(t *testing.T, f fixture) {
				cl := f.consumer("a", latest)
				f.g.AwaitFetching(t)
				f.fill(2)
				require.Len(t, poll(cl), 2)
				if c.commits {
					f.commit(cl, 0, 1)
				}
				cl.Close()
				c.end(f)
				require.NotContains(t, f.k.Groups(), "g")

				f.fill(c.missed)
				f.consumer("a", latest)
				f.g.AwaitFetching(t)
				if c.want == "" {
					f.g.RequireNothingSkipped(t)
					return
				}
				require.Len(t, f.g.Skipped(), 1)
				require.Contains(t, f.g.Skipped()[0], c.want)
			}, fakekafka.Config("offsets.retention.minutes", "60"))
		})
	}
}
