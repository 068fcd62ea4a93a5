package inject

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/search/schedule"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// trace is the timeline of a run's steps and faults.
type trace struct {
	start time.Time
	lines []traceLine
	last  schedule.Step // of the last line, if it is a step without a fault
	polls int           // how often that step has been repeated

	mark func(text string, fault bool) // if set, it gets each line that is not a step
}

type traceLine struct {
	at            time.Duration
	process, text string
	fault         bool
}

// add returns the index of the new line, or -1 if the trace is full.
func (t *trace) add(process, text string, fault bool) int {
	if t.mark != nil && fault {
		t.mark(text, true)
	} else if t.mark != nil {
		t.mark(textfmt.Printable(process)+": "+text, false)
	}
	return t.addLine(process, text, fault)
}

func (t *trace) addLine(process, text string, fault bool) int {
	if len(t.lines) >= schedule.MaxSteps && !fault {
		return -1
	}
	if t.polls > 0 {
		t.annotate(len(t.lines)-1, fmt.Sprintf(", and %d more", t.polls))
	}
	t.last, t.polls = schedule.Step{}, 0
	t.lines = append(t.lines, traceLine{time.Since(t.start), process, text, fault})
	return len(t.lines) - 1
}

// addStep is like add. It counts a call that repeats the last line instead of adding it, so that a
// polling loop does not fill the timeline.
func (t *trace) addStep(s schedule.Step, detail string, hasFault bool) int {
	name := s
	name.Occurrence = 0
	if s.API == fakekafka.External && !hasFault && name == t.last {
		t.polls++
		return -1
	}
	line := t.addLine(s.Process, s.Phrase()+detail, false)
	if !hasFault {
		t.last = name
	}
	return line
}

func (t *trace) annotate(line int, text string) {
	if line >= 0 {
		t.lines[line].text += text
	}
}

// The lines shown around each fault and at the end.
const linesBefore, linesAfter, linesAtEnd = 6, 10, 3

// The lines shown of a run without a fault.
const cleanLinesAtStart, cleanLinesAtEnd = 10, 20

func (l traceLine) isFault() bool { return l.fault }

// format returns the timeline and its report.Focus.
func (t *trace) format() (text string, focus int) {
	var b strings.Builder
	w := tabwriter.NewWriter(&b, 0, 0, 2, ' ', 0)
	hidden, atStart, atEnd := 0, 0, linesAtEnd
	step := 1 // what a line adds to focus
	if !slices.ContainsFunc(t.lines, traceLine.isFault) {
		atStart, atEnd = cleanLinesAtStart, cleanLinesAtEnd
	}
	for i, l := range t.lines {
		near := t.lines[max(0, i-linesAfter):min(len(t.lines), i+linesBefore+1)]
		if i >= atStart && i < len(t.lines)-atEnd && !slices.ContainsFunc(near, traceLine.isFault) {
			hidden++
			continue
		}
		if hidden > 0 {
			fmt.Fprintf(w, "\t\t… %s\n", textfmt.Count(hidden, "step"))
			hidden = 0
			focus += step
		}
		who := textfmt.Printable(l.process)
		if l.fault {
			who = "FAULT"
			step = 0
		}
		focus += step
		fmt.Fprintf(w, "%.3fs\t%s\t%s\n", l.at.Seconds(), who, l.text)
	}
	w.Flush()
	return strings.TrimSuffix(b.String(), "\n"), focus
}

// showInTrace leaves out lookups, which rarely explain a failure.
func showInTrace(api fakekafka.API) bool {
	return !schedule.IsLookup(api) && api != fakekafka.JoinGroup
}

// details collects what a request or response says about its partitions.
type details struct {
	topics map[[16]byte]string
	parts  []string
}

func (d *details) add(topic string, id [16]byte, partition int32, format string, args ...any) {
	d.parts = append(d.parts, fmt.Sprintf("%s-%d ", textfmt.Printable(cmp.Or(topic, d.topics[id])), partition)+fmt.Sprintf(format, args...))
}

func (d *details) addError(code int16) {
	if code != 0 {
		d.parts = append(d.parts, fakekafka.ErrorCode(code).String())
	}
}

func (d *details) String() string {
	if len(d.parts) == 0 {
		return ""
	}
	slices.Sort(d.parts)
	return ": " + textfmt.JoinFirst(slices.Compact(d.parts), 4)
}

func requestDetail(req kmsg.Request, topics map[[16]byte]string) string {
	d := details{topics: topics}
	switch req := req.(type) {
	case *kmsg.OffsetCommitRequest:
		for _, t := range req.Topics {
			for _, p := range t.Partitions {
				d.add(t.Topic, t.TopicID, p.Partition, "to offset %d", p.Offset)
			}
		}
	case *kmsg.TxnOffsetCommitRequest:
		for _, t := range req.Topics {
			for _, p := range t.Partitions {
				d.add(t.Topic, t.TopicID, p.Partition, "to offset %d", p.Offset)
			}
		}
	case *kmsg.ShareAcknowledgeRequest:
		for _, t := range req.Topics {
			for _, p := range t.Partitions {
				for _, b := range p.AcknowledgementBatches {
					d.add("", t.TopicID, p.Partition, "offsets %d-%d", b.FirstOffset, b.LastOffset)
				}
			}
		}
	case *kmsg.EndTxnRequest:
		if req.Commit {
			return ": commit"
		}
		return ": abort"
	}
	return d.String()
}

func responseDetail(resp kmsg.Response, topics map[[16]byte]string) string {
	d := details{topics: topics}
	switch resp := resp.(type) {
	case *kmsg.FetchResponse:
		for _, t := range resp.Topics {
			for _, p := range t.Partitions {
				if len(p.RecordBatches) > 0 {
					d.add(t.Topic, t.TopicID, p.Partition, "(ends at %d)", p.HighWatermark)
				}
			}
		}
	case *kmsg.ShareFetchResponse:
		for _, t := range resp.Topics {
			for _, p := range t.Partitions {
				for _, r := range p.AcquiredRecords {
					d.add("", t.TopicID, p.Partition, "offsets %d-%d (delivery %d)", r.FirstOffset, r.LastOffset, r.DeliveryCount)
				}
			}
		}
	case *kmsg.ShareAcknowledgeResponse:
		d.addError(resp.ErrorCode)
		for _, t := range resp.Topics {
			for _, p := range t.Partitions {
				d.addError(p.ErrorCode)
			}
		}
	case *kmsg.ProduceResponse:
		for _, t := range resp.Topics {
			for _, p := range t.Partitions {
				if d.addError(p.ErrorCode); p.ErrorCode == 0 {
					d.add(t.Topic, t.TopicID, p.Partition, "written at offset %d", p.BaseOffset)
				}
			}
		}
	case *kmsg.OffsetCommitResponse:
		for _, t := range resp.Topics {
			for _, p := range t.Partitions {
				d.addError(p.ErrorCode)
			}
		}
	case *kmsg.TxnOffsetCommitResponse:
		for _, t := range resp.Topics {
			for _, p := range t.Partitions {
				d.addError(p.ErrorCode)
			}
		}
	case *kmsg.SyncGroupResponse:
		d.addError(resp.ErrorCode)
	case *kmsg.ConsumerGroupHeartbeatResponse:
		d.addError(resp.ErrorCode)
	case *kmsg.EndTxnResponse:
		d.addError(resp.ErrorCode)
	}
	return d.String()
}
