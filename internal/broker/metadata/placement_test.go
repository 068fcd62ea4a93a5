package metadata

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// brokersIn returns a snapshot with brokers 1, 2, ... in the given racks. The suffix "!" marks a
// stopped broker.
func brokersIn(racks ...string) *Snapshot {
	m := &Snapshot{}
	for i, r := range racks {
		down := strings.HasSuffix(r, "!")
		m.Brokers = append(m.Brokers, &Broker{ID: int32(i + 1), Rack: strings.TrimSuffix(r, "!"), Alive: !down})
	}
	return m
}

func TestPlacement(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		what     string
		racks    []string
		replicas int16
		want     [][]int32
	}{
		{"round robin", []string{"", "", ""}, 2, [][]int32{{1, 2}, {2, 3}, {3, 1}, {1, 2}}},
		{"as many replicas as brokers", []string{"", "", ""}, 3, [][]int32{{1, 2, 3}, {2, 3, 1}, {3, 1, 2}}},
		{"one broker per rack", []string{"a", "b", "c"}, 2, [][]int32{{1, 2}, {2, 3}, {3, 1}}},
		{"two racks, each with a replica", []string{"a", "b", "a", "b"}, 2, [][]int32{{1, 2}, {2, 1}, {3, 4}, {4, 3}}},
		{"brokers grouped by rack", []string{"a", "a", "b", "b"}, 2, [][]int32{{1, 3}, {2, 4}, {3, 1}, {4, 2}, {1, 4}, {2, 3}, {3, 2}, {4, 1}}},
		{"uneven racks", []string{"a", "a", "b"}, 2, [][]int32{{1, 3}, {2, 3}, {3, 1}, {1, 3}, {2, 3}, {3, 2}}},
		{"uneven racks, a replica on every broker", []string{"a", "a", "b"}, 3, [][]int32{{1, 3, 2}, {2, 3, 1}, {3, 1, 2}}},
		{"a stopped broker never leads and is used last", []string{"", "!", ""}, 2, [][]int32{{1, 3}, {3, 1}, {1, 3}}},
		{"a stopped broker, a replica on every broker", []string{"", "!", ""}, 3, [][]int32{{1, 3, 2}, {3, 1, 2}}},
	} {
		got, err := place(brokersIn(c.racks...), 0, int32(len(c.want)), c.replicas)
		require.Nil(t, err, c.what)
		require.Equal(t, c.want, got, c.what)
		rest, err := place(brokersIn(c.racks...), 1, int32(len(c.want))-1, c.replicas)
		require.Nil(t, err, c.what)
		require.Equal(t, c.want[1:], rest, "%s: added partitions continue the sequence", c.what)
	}
	_, err := place(brokersIn("", ""), 0, 1, 3)
	require.Equal(t, wire.InvalidReplicationFactor, err.Code)
	_, err = place(brokersIn("!", "!"), 0, 1, 1)
	require.Equal(t, wire.InvalidReplicationFactor, err.Code)
}

func TestPlacementUsesEveryBrokerOnce(t *testing.T) {
	t.Parallel()
	for _, racks := range [][]string{{""}, {"", "", ""}, {"a", "b"}, {"a", "a", "b!"}, {"a", "b", "a!", "c", "a", "b!"}, {"a", "b", "", "a", "b", "", "a"}} {
		m := brokersIn(racks...)
		for replicas := 1; replicas <= len(racks); replicas++ {
			all, err := place(m, 0, 50, int16(replicas))
			require.Nil(t, err)
			for _, ids := range all {
				require.Len(t, ids, replicas)
				require.Len(t, slices.Compact(slices.Sorted(slices.Values(ids))), replicas, "%v has a duplicate broker, racks %v", ids, racks)
				require.True(t, m.IsAlive(ids[0]), "%v: broker %d leads and is not running", racks, ids[0])
			}
		}
	}
}

func TestPlacementIsEvenOverEqualRacks(t *testing.T) {
	t.Parallel()
	for _, racks := range [][]string{{"", "", ""}, {"a", "a", "b", "b"}, {"a", "b", "a", "b"}, {"a", "b", "b", "a"}, {"b", "a", "a", "b", "c", "c"}, {"a", "a", "a", "b", "b", "b"}} {
		for replicas := 1; replicas <= len(racks); replicas++ {
			const rounds = 3
			all, err := place(brokersIn(racks...), 0, int32(rounds*len(racks)), int16(replicas))
			require.Nil(t, err)
			perBroker := make([]int, len(racks))
			for _, ids := range all {
				for _, id := range ids {
					perBroker[id-1]++
				}
			}
			require.Equal(t, slices.Repeat([]int{rounds * replicas}, len(racks)), perBroker, "replicas per broker, racks %v, replication factor %d", racks, replicas)
		}
	}
}
