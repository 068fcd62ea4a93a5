package browse

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
)

func TestPagesHoldEveryMatchOnceInOrder(t *testing.T) {
	t.Parallel()
	const partitions = 4 // the last stays empty
	topic := fakekafka.Start(t, fakekafka.Topic("t", partitions)).Topic("t")
	random, began := rand.New(rand.NewPCG(1, 2)), time.Now()
	var keys []string
	for i := range 200 {
		keys = append(keys, fmt.Sprint("Key-Ä", i))
		padding := strings.Repeat(".", workPerRead/30) // so that searches are suspended
		topic.Produce(fakekafka.KV(keys[i], padding).On(random.Int32N(partitions - 1)).At(began.Add(time.Duration(i) * time.Millisecond)))
	}
	for _, q := range []Query{
		{Limit: 1}, {Limit: 7, Newest: true}, {Limit: 1000}, {Limit: 50, Search: "kEY"},
		{Limit: 3, Search: "ä19"}, {Limit: 1, Search: "99", Newest: true}, {Limit: 5, Search: "absent"},
	} {
		want := slices.DeleteFunc(slices.Clone(keys), func(k string) bool { return !strings.Contains(strings.ToLower(k), strings.ToLower(q.Search)) })
		var from int64
		if q.Newest {
			slices.Reverse(want)
			from = math.MaxInt64
		}
		for p := range int32(partitions) {
			q.From = append(q.From, Position{p, from})
		}
		got := []string{}
		for len(q.From) > 0 {
			records, next, err := Read(t.Context(), topic, q)
			require.NoError(t, err)
			require.LessOrEqual(t, len(records), q.Limit)
			for _, r := range records {
				got = append(got, string(r.Key))
			}
			q.From, err = ParseCursor(next.String(), partitions)
			require.NoError(t, err)
		}
		require.Equal(t, want, got, "%+v", q)
	}
}

func TestInvalidCursors(t *testing.T) {
	t.Parallel()
	for _, text := range []string{"!", "AA", "____________________", Cursor{{2, 0}}.String(), Cursor{{0, -1}}.String(), Cursor{{1, 0}, {1, 0}}.String()} {
		_, err := ParseCursor(text, 2)
		require.ErrorIs(t, err, errCursor, text)
	}
}
