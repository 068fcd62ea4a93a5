// Package timeline formats the history of a group or a cluster as a table.
package timeline

import (
	"cmp"
	"fmt"
	"math"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/text/display"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// All is a limit on rows that omits none.
const All = math.MaxInt

// Cluster formats the events of a whole cluster in at most limit rows, with a column for the group.
func Cluster(events []model.Event, n display.Numbers, start time.Time, limit int) string {
	shown, note := cut(events, rows(events, 0), limit, " omitted")
	return table(events, n, shown, start, note, true)
}

// Group formats the events of one group in at most limit rows.
func Group(s model.State, events []model.Event, n display.Numbers, start time.Time, limit int) string {
	shown, note := cut(events, rows(events, 0), limit, " omitted")
	return Title(s) + "\n" + table(events, n, shown, start, note, false)
}

// failureRows bounds the timeline in a failure message.
const failureRows = 150

// Recent formats the last rows of events[from:] for a failure message. source names the call that
// returns all rows.
func Recent(s model.State, events []model.Event, n display.Numbers, from int, start time.Time, source string) string {
	shown, note := cut(events, rows(events, from), failureRows, ": "+source+" has them all")
	return Title(s) + "\n" + table(events, n, shown, start, note, false)
}

// Title names a group with its protocol and assignor.
func Title(s model.State) string {
	head := "group " + display.Name(s.ID)
	if s.Protocol != "" {
		head += " · " + s.Protocol + " protocol"
	}
	if s.Assignor != "" {
		head += " · " + display.Name(s.Assignor) + " assignor"
	}
	return head
}

// table formats the rows. note describes the omitted ones.
func table(events []model.Event, n display.Numbers, shown []row, start time.Time, note string, withGroup bool) string {
	if len(events) == 0 {
		return "     (nothing has happened)\n"
	}
	var b strings.Builder
	w := tabwriter.NewWriter(&b, 0, 4, 2, ' ', 0)
	groupCell := func(name string) string {
		if !withGroup {
			return ""
		}
		return display.Name(name) + "\t"
	}
	fmt.Fprintf(w, "     t\t%sepoch\tmember\twhat\n", groupCell("group"))
	lastID := map[string]string{}
	names := map[string]string{}
	for i, e := range events {
		if e.ClientID == "" && e.InstanceID == "" {
			e.ClientID = names[e.Member]
		} else if e.Member != "" {
			names[e.Member] = e.ClientID
		}
		if len(shown) == 0 || shown[0].event != i {
			continue
		}
		r := shown[0]
		shown = shown[1:]
		if r.followsGap {
			fmt.Fprintf(w, "   …\t%s\t\t…\n", groupCell(""))
		}
		if r.summary != "" {
			fmt.Fprintf(w, "   +%.3fs\t%s\t\t%s\n", e.At.Sub(start).Seconds(), groupCell(e.Group), r.summary)
			continue
		}
		again := ""
		if r.times > 1 {
			again = fmt.Sprintf(" (repeated until +%.3fs)", r.last.Sub(start).Seconds())
		}
		fmt.Fprintf(w, "   +%.3fs\t%s%s\t%s\t%s%s\n", e.At.Sub(start).Seconds(), groupCell(e.Group), epochText(e), display.Name(memberText(e, n, lastID)), display.OneLine(Describe(e)), again)
	}
	w.Flush()
	header, rows, _ := strings.Cut(b.String(), "\n")
	return header + "\n" + note + rows
}

func epochText(e model.Event) string {
	aboutRecords := e.Kind == journal.EventRecordsReleased || e.Kind == journal.EventRecordsArchived || e.Kind == journal.EventDeadLetters
	if (e.Epoch == 0 && e.Member == "") || aboutRecords {
		return ""
	}
	return fmt.Sprint(e.Epoch)
}

// memberText names the member. It adds a short member ID when the name is new or last meant another
// member, and the client ID of a fenced static member, whose instance ID now belongs to another.
func memberText(e model.Event, n display.Numbers, lastID map[string]string) string {
	name := e.ClientID
	if e.InstanceID != "" {
		name = e.InstanceID
	}
	if e.Member == "" {
		return name
	}
	if name == "" {
		return display.ShortID(e.Member, "")
	}
	if e.Kind == model.EventFenced && e.ClientID != "" && e.ClientID != name {
		return fmt.Sprintf("%s (instance %s)", e.ClientID, e.InstanceID)
	}
	label := cmp.Or(e.InstanceID, n.Label(e.Group, e.Member, name))
	if lastID[label] == e.Member {
		return label
	}
	lastID[label] = e.Member
	return fmt.Sprintf("%s (%s)", label, display.ShortID(e.Member, name))
}

// Describe says what happened in an event, and why.
func Describe(e model.Event) string {
	what := string(e.Kind)
	removal := e.Kind == model.EventLeft || e.Kind == model.EventExpired || e.Kind == model.EventEvicted || e.Kind == model.EventFenced
	if len(e.Partitions) > 0 && !removal { // a member that is removed loses all that it had
		what += " " + Partitions(e.Partitions)
	}
	if e.Kind == "committed" || e.Kind == "offsets pending" {
		what += fmt.Sprintf(" at %d", e.Offset)
	}
	if e.Cause != "" && e.Cause != string(e.Kind) {
		what += ": " + e.Cause
	}
	return what
}

// Partitions formats a set of partitions as "orders 0-2 5, refunds 1".
func Partitions(p map[string][]int32) string {
	var topics []string
	for _, t := range sorted.Keys(p) {
		if len(p[t]) > 0 {
			topics = append(topics, display.Name(t)+" "+textfmt.Ranges(p[t]))
		}
	}
	if len(topics) == 0 {
		return "nothing"
	}
	return strings.Join(topics, ", ")
}
