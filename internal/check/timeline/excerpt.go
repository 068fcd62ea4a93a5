package timeline

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/text/display"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// minorKinds are the steps of a rebalance that an excerpt omits. The other rows imply them.
var minorKinds = []model.EventKind{
	model.EventMemberIDGiven, model.EventGroupCreated, model.EventToldToRebalance, model.EventGeneration, model.EventSynced,
	model.EventStable, model.EventEmpty, model.EventEpoch, model.EventTarget, journal.EventSessionOpened, journal.EventSessionGone,
}

// Excerpt formats up to limit rows of one group: those of the events in focus, which are indexes, and
// the nearest others. It combines each run of commits into one row.
func Excerpt(events []model.Event, n display.Numbers, start time.Time, focus []int, limit int) []string {
	all := slices.DeleteFunc(rows(events, 0), func(r row) bool {
		return slices.Contains(minorKinds, events[r.event].Kind) && !slices.Contains(focus, r.event)
	})
	all = combineCommits(events, all, focus)
	isShown := map[int]bool{}
	for distance := 0; distance < len(all) && len(isShown) < limit; distance++ {
		for _, event := range focus {
			// An event that is a repetition has no row of its own.
			center := slices.IndexFunc(all, func(r row) bool { return r.event >= event })
			if center < 0 {
				center = len(all) - 1
			}
			for _, i := range []int{center + distance, center - distance} {
				if i >= 0 && i < len(all) && len(isShown) < limit {
					isShown[i] = true
				}
			}
		}
	}
	var shown []row
	for _, i := range sorted.Keys(isShown) {
		all[i].followsGap = len(shown) > 0 && !isShown[i-1]
		shown = append(shown, all[i])
	}
	return strings.Split(strings.TrimSuffix(table(events, n, shown, start, "", false), "\n"), "\n")
}

// combineCommits replaces consecutive routine rows with the last of them, and summarizes the others
// in its text. It keeps the rows in focus.
func combineCommits(events []model.Event, all []row, focus []int) (combined []row) {
	isFixed := func(r row) bool { return !journal.Routine(events[r.event].Kind) || slices.Contains(focus, r.event) }
	for len(all) > 0 {
		n := slices.IndexFunc(all, isFixed)
		if n < 0 {
			n = len(all)
		}
		run := all[:max(n, 1)]
		last := run[len(run)-1]
		if len(run) > 1 {
			last.summary = commitSummary(events, run)
		}
		combined = append(combined, last)
		all = all[len(run):]
	}
	return combined
}

// commitSummary returns the latest offset of each partition in a run of rows, or "" if it has no
// commit.
func commitSummary(events []model.Event, run []row) string {
	count, latest := 0, map[string]int64{}
	for _, r := range run {
		if e := events[r.event]; e.Kind == model.EventCommitted {
			count += r.times
			latest[Partitions(e.Partitions)] = e.Offset
		}
	}
	var offsets []string
	for _, partition := range sorted.Keys(latest) {
		offsets = append(offsets, fmt.Sprintf("%s at %d", partition, latest[partition]))
	}
	if count == 0 {
		return ""
	}
	return textfmt.Count(count, "commit") + ", up to " + textfmt.JoinFirst(offsets, 4)
}
