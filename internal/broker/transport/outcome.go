package transport

import (
	"cmp"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/internal/text/display"
)

// This file records each request's result in the journal, for the messages of failed waits.

// outcome is used only by the request in progress.
type outcome struct {
	key    journal.ClientKey
	client *journal.Client // the entry for key, or nil before the first request

	code   wire.Code // see Request.Explain
	detail string
	byRule bool
}

// ClientKey identifies the client of the connection's latest request.
func (c *Conn) ClientKey() journal.ClientKey {
	return journal.ClientKey{Name: c.ClientID(), Process: c.FullName(""), Scope: c.Scope()}
}

// ClientKey identifies the request's client, which may be a scripted member.
func (r *Request) ClientKey() journal.ClientKey {
	return journal.ClientKey{Name: r.ClientID, Process: r.Session.FullName(""), Scope: r.Session.Scope()}
}

// Explain gives the reason for an error of the request, which its response may have no field for.
// Only the first call counts.
func (r *Request) Explain(code wire.Code, detail string) { r.explain(code, detail, false) }

// ExplainFault is Explain for an error that a fault rule causes.
func (r *Request) ExplainFault(code wire.Code, rule string) { r.explain(code, "caused by "+rule, true) }

func (r *Request) explain(code wire.Code, detail string, byRule bool) {
	if c := r.Conn(); c != nil && c.outcome.code == wire.None {
		c.outcome.code, c.outcome.detail, c.outcome.byRule = code, detail, byRule
	}
}

// noteClient finds the entry of a request's client, before the request is handled.
func (c *Conn) noteClient(r *Request) {
	clients, o := &c.server.set.Journal.Clients, &c.outcome
	if key := c.ClientKey(); o.client == nil || key != o.key {
		clients.Disconnect(o.client)
		o.key, o.client = key, clients.Connect(key)
	}
	if r.Key == wire.JoinGroup || r.Key == wire.OffsetFetch {
		o.client.NoteLibrary(c.Library(r.SentClientID))
	}
}

// RecordOutcome records the result of the request's handler. Call it after Record.
func (r *Request) RecordOutcome(resp protocol.Response, err error) {
	c := r.Conn()
	if c == nil { // a scripted member returns its errors to the test
		return
	}
	ns, o := c.server.set, &c.outcome
	code, detail, byRule := o.code, o.detail, o.byRule
	o.code, o.detail, o.byRule = wire.None, "", false
	f := protocol.FirstFailure(resp)
	if wire.NoAcks(r.Body) && code != wire.None {
		f.Code, detail = code, detail+"; with acks=0, the client gets no error"
		if topics := r.Body.(*kmsg.ProduceRequest).Topics; len(topics) == 1 {
			f.Name, f.TopicID = topics[0].Topic, topics[0].TopicID
		}
	} else if err != nil {
		return
	}
	var group string
	if wire.IsGroupKey(r.Key) {
		group = display.Bounded(wire.GroupOf(r.Body))
	}
	if f.Code == wire.None || isProtocolStep(r.Key, f.Code) {
		o.client.NoteSuccess(r.Key, group)
		return
	}
	switch {
	case f.Code == code:
		f.Message = detail
	case r.Key == wire.AlterConfigs || r.Key == wire.IncrementalAlterConfigs:
		f.Message = "" // it can repeat a secret value
	}
	if t := ns.Meta.Load().TopicByID(f.TopicID); t != nil {
		f.Name = t.Name
	}
	o.client.NoteError(journal.ClientError{
		Key: r.Key, Code: f.Code, Group: group, Conn: c.ID,
		Resource: cmp.Or(f.Name, group), Partition: f.Partition, Detail: f.Message, At: ns.Clock.Now(),
		ByBroker: f.Code == code && !byRule,
	})
}

// isProtocolStep reports whether an error only tells a healthy client what to send next.
func isProtocolStep(key wire.Key, code wire.Code) bool {
	switch code {
	case wire.MemberIDRequired:
		return true
	case wire.RebalanceInProgress:
		return key != wire.OffsetCommit && key != wire.TxnOffsetCommit
	case wire.UnsupportedVersion:
		return key == wire.ApiVersions
	}
	return false
}
