package timeline

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/text/display"
)

func commit(client string, partition int32, offset int64) model.Event {
	return model.Event{
		Group: "g", Kind: model.EventCommitted, ClientID: client,
		Partitions: map[string][]int32{"t": {partition}}, Offset: offset,
	}
}

func TestRepeatedCommitsShareARow(t *testing.T) {
	t.Parallel()
	a, b := commit("a", 0, 5), commit("b", 1, 5)
	for name, c := range map[string]struct {
		events []model.Event
		first  []int // event of each row
	}{
		"interleaved":     {[]model.Event{a, b, a, b, a}, []int{0, 1}},
		"advance":         {[]model.Event{a, commit("a", 0, 6), commit("a", 0, 6)}, []int{0, 1}},
		"rewind":          {[]model.Event{a, commit("a", 0, 6), a}, []int{0, 1, 2}},
		"second writer":   {[]model.Event{a, commit("b", 0, 5), a}, []int{0, 1, 2}},
		"group's event":   {[]model.Event{a, {Group: "g", Kind: journal.EventFault}, a, a}, []int{0, 1, 2}},
		"client's event":  {[]model.Event{a, b, {ClientID: "a", Kind: journal.EventResumed}, a, b}, []int{0, 1, 2, 3}},
		"unrelated event": {[]model.Event{a, {Group: "other", ClientID: "a", Kind: model.EventJoined}, a}, []int{0, 1}},
	} {
		var first []int
		for _, r := range rows(c.events, 0) {
			first = append(first, r.event)
		}
		require.Equal(t, c.first, first, name)
	}
}

func TestLimitOmitsCommitsFirst(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		joins, commits, wantJoins, wantCommits int
		note                                   string
	}{
		{2, 18, 2, 18, ""},
		{2, 100, 2, 18, "… 82 earlier commit events omitted"},
		{100, 100, 15, 5, "… 180 earlier events omitted"},
		{100, 2, 18, 2, "… 82 earlier events omitted"},
	} {
		var events []model.Event
		for range c.joins {
			events = append(events, model.Event{Group: "g", Kind: model.EventJoined})
		}
		for i := range c.commits {
			events = append(events, commit("a", 0, int64(1001-c.commits+i)))
		}
		text := Cluster(events, display.NoNumbers, time.Time{}, 20)
		require.Equal(t, c.wantJoins, strings.Count(text, "joined"), text)
		require.Equal(t, c.wantCommits, strings.Count(text, "committed"), text)
		require.Equal(t, c.note != "", strings.Contains(text, "…"), text)
		require.Contains(t, text, c.note)
		require.Contains(t, text, "t 0 at 1000\n")
	}
}
