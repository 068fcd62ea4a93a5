package inject

import (
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/search/decode"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// details collects what the trace shows of a request or a response.
type details struct {
	topics topicNames
	parts  []string
}

func (d *details) add(r decode.Ref, format string, args ...any) {
	p := d.topics.resolve(r)
	d.parts = append(d.parts, fmt.Sprintf("%s-%d ", textfmt.Printable(p.Topic), p.Index)+fmt.Sprintf(format, args...))
}

func (d *details) String() string {
	if len(d.parts) == 0 {
		return ""
	}
	slices.Sort(d.parts)
	return ": " + textfmt.JoinFirst(slices.Compact(d.parts), 4)
}

func requestDetail(req kmsg.Request, topics topicNames) string {
	d := details{topics: topics}
	switch req := req.(type) {
	case *kmsg.EndTxnRequest:
		if req.Commit {
			return ": commit"
		}
		return ": abort"
	case *kmsg.ShareAcknowledgeRequest: // the line of a ShareFetch shows only what it has acquired
		for _, r := range decode.Acknowledgements(req) {
			d.add(r.Ref, "offsets %d-%d", r.First, r.Last)
		}
	}
	if commit, ok := decode.CommitOf(req); ok {
		for _, o := range commit.Offsets {
			d.add(o.Ref, "to offset %d", o.Offset)
		}
	}
	return d.String()
}

func responseDetail(resp kmsg.Response, topics topicNames) string {
	d := details{topics: topics}
	d.addRecords(resp)
	for _, code := range tracedCodes(resp) {
		if code != 0 {
			d.parts = append(d.parts, fakekafka.ErrorCode(code).String())
		}
	}
	return d.String()
}

// addRecords adds the records that a response delivers, or confirms as written.
func (d *details) addRecords(resp kmsg.Response) {
	for _, f := range decode.Fetches(resp) {
		if f.HasRecords() {
			d.add(f.Ref, "(ends at %d)", f.HighWatermark)
		}
	}
	for _, a := range decode.Acquisitions(resp) {
		d.add(a.Ref, "offsets %d-%d (delivery %d)", a.First, a.Last, a.DeliveryCount)
	}
	for _, w := range decode.Writes(resp) {
		if w.Code == 0 {
			d.add(w.Ref, "written at offset %d", w.BaseOffset)
		}
	}
}

// tracedCodes returns the error codes of a response to a write, a commit or a request for an
// assignment. The result includes zeros.
func tracedCodes(resp kmsg.Response) (codes []int16) {
	for _, w := range decode.Writes(resp) {
		codes = append(codes, w.Code)
	}
	for _, r := range decode.CommitResults(resp) {
		codes = append(codes, r.Code)
	}
	switch resp := resp.(type) {
	case *kmsg.ShareAcknowledgeResponse:
		codes = append(codes, resp.ErrorCode)
		for _, t := range resp.Topics {
			for _, p := range t.Partitions {
				codes = append(codes, p.ErrorCode)
			}
		}
	case *kmsg.SyncGroupResponse:
		codes = append(codes, resp.ErrorCode)
	case *kmsg.ConsumerGroupHeartbeatResponse:
		codes = append(codes, resp.ErrorCode)
	case *kmsg.EndTxnResponse:
		codes = append(codes, resp.ErrorCode)
	}
	return codes
}
