package fault

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// Kafka rejects a request of a fetch session or a share session because of that session's state, so it
// rejects a repeat too. A rule with such an error therefore puts the session into that state.

// failsSession reports whether the rule has an error that describes a session.
func (r *Rule) failsSession() bool {
	return r.Action.Fail != nil && protocol.AboutSession(*r.Action.Fail)
}

// continuesSession reports whether a request needs an existing session.
func continuesSession(req kmsg.Request) bool {
	_, isAcknowledgement := req.(*kmsg.ShareAcknowledgeRequest)
	return isAcknowledgement || incremental(req)
}

// fail returns the response of a rule that fails a whole request.
func (in *Injector) fail(r *transport.Request, rule *Rule) protocol.Response {
	code := *rule.Action.Fail
	if rule.failsSession() && continuesSession(r.Body) {
		if r.Key == wire.Fetch {
			in.Data.BreakSession(r, code)
		} else {
			in.Shares.BreakSession(r, code)
		}
	}
	return in.ErrorResponse(r, code)
}
