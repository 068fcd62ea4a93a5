package fakekafka_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	fk "github.com/fakekafka/fakekafka/fakekafka"
)

// joinBesideDeparted prepares a JoinGroup that has to wait for a member that has disconnected. join
// sends it and returns how long it took.
func joinBesideDeparted(t *testing.T, k *fk.Cluster) (join func() time.Duration) {
	joinRaw(t, k, k.Name("billing"), "departed").Close()
	m := &rawMember{raw: dialRaw(t, k, "closing"), group: k.Name("billing")}
	m.id = m.Do(m.join()).(*kmsg.JoinGroupResponse).MemberID
	return func() time.Duration {
		began := time.Now()
		require.Len(t, m.Do(m.join()).(*kmsg.JoinGroupResponse).Members, 1)
		return time.Since(began)
	}
}

func TestCleanupDoesNotWaitForDepartedMember(t *testing.T) {
	t.Parallel()
	for name, target := range map[string]func(*testing.T, *fk.Cluster) *fk.Cluster{
		"cluster": func(_ *testing.T, k *fk.Cluster) *fk.Cluster { return k },
		"scope":   func(t *testing.T, k *fk.Cluster) *fk.Cluster { return k.Scope(t) },
	} {
		t.Run(name, func(t *testing.T) {
			fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
				join := joinBesideDeparted(t, target(t, k))
				t.Cleanup(func() { require.LessOrEqual(t, join(), time.Second) })
			}, fk.Topic("orders", 1))
		})
	}
}

func TestDepartedMemberStaysWhileTestRuns(t *testing.T) {
	t.Parallel()
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		joinRaw(t, k, "billing", "departed").Close()
		k.Group("billing").Rebalance()
		time.Sleep(10 * time.Second)
		require.Len(t, k.Group("billing").State().Members, 1)
	}, fk.Topic("orders", 1))
}
