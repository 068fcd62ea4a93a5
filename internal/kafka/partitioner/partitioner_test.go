package partitioner

import (
	"testing"

	"github.com/stretchr/testify/require"
)

// The expected partitions are from the delivery reports of librdkafka 2.16.0, with its default
// partitioner and with murmur2_random, for topics with 12 and with 7 partitions.
func TestPartitionsAreLibrdkafkas(t *testing.T) {
	const anywhere = -1 // the key's 30 records were spread over the partitions
	for _, c := range []struct {
		key              []byte
		librdkafka, java [2]int32
	}{
		{nil, [2]int32{anywhere, anywhere}, [2]int32{anywhere, anywhere}},
		{[]byte{}, [2]int32{anywhere, anywhere}, [2]int32{9, 2}},
		{[]byte("a"), [2]int32{3, 4}, [2]int32{4, 5}},
		{[]byte("21"), [2]int32{4, 6}, [2]int32{0, 3}},
		{[]byte("ada"), [2]int32{0, 1}, [2]int32{5, 0}},
		{[]byte("foobar"), [2]int32{5, 6}, [2]int32{6, 0}},
		{[]byte("customer-1042"), [2]int32{3, 0}, [2]int32{1, 3}},
		{[]byte("zoë"), [2]int32{8, 6}, [2]int32{0, 2}},
		{[]byte("\x00\xff\x80"), [2]int32{8, 1}, [2]int32{11, 1}},
	} {
		for name, want := range map[string][2]int32{"librdkafka": c.librdkafka, "java": c.java} {
			var p Partitioner
			require.NoError(t, p.Set(name))
			for i, partitions := range []int32{12, 7} {
				got, ok := p.Partition(c.key, partitions)
				if !ok {
					got = anywhere
				}
				require.Equal(t, want[i], got, "%s, key %q", p, c.key)
			}
		}
	}
	require.ErrorContains(t, new(Partitioner).Set("fnv1a"), "use java or librdkafka")
}
