package fault

import (
	"bytes"
	"errors"
	"fmt"
	"reflect"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// edit replaces the request with what an Edit hook leaves. If the hook fails, the request stays.
func (w *ruleRun) edit(rule *Rule) {
	var edited kmsg.Request
	call := w.call.snapshot(nil)
	if !w.in.runHook(rule, call, "Edit", func() { edited = rule.Action.Edit(call) }) {
		return
	}
	req, frame, err := w.asReceived(edited)
	if err != nil {
		w.in.reporter(rule)(fmt.Sprintf("%s left an invalid request: %v", rule.Name, err), nil)
		return
	}
	if bytes.Equal(frame, w.r.Body.AppendTo(nil)) {
		return
	}
	w.in.noteRule(rule, w.r, "edited by the test")
	w.r.Body, w.r.Frame, w.call.Request, w.left = req, frame, req, req
	if len(w.partial) > 0 {
		w.left = w.in.remainder(w.r, w.partial)
	}
}

// asReceived encodes and decodes a hook's request. Handlers then get only what a client could have
// sent, in memory that the hook cannot reach.
func (w *ruleRun) asReceived(edited kmsg.Request) (req kmsg.Request, frame []byte, err error) {
	r := w.r
	if reflect.TypeOf(edited) != reflect.TypeOf(r.Body) || reflect.ValueOf(edited).IsNil() {
		return nil, nil, fmt.Errorf("its type is %T; it must be a non-nil %T", edited, r.Body)
	}
	if wire.NoAcks(edited) != wire.NoAcks(r.Body) {
		return nil, nil, errors.New("acks cannot change to or from 0, because that decides whether the client reads a response")
	}
	defer func() {
		if p := recover(); p != nil { // kmsg panics on a value that its field cannot hold
			err = fmt.Errorf("it cannot be encoded: %v", p)
		}
	}()
	if edited.GetVersion() != r.Version { // the hook may have passed it to a goroutine that reads it
		edited.SetVersion(r.Version)
	}
	frame = forBroker(w.call.names, edited, r.Body).AppendTo(nil)
	_, text, err := wire.CheckBody(r.Key, r.Version, frame)
	if err == nil {
		req, err = wire.Decode(r.Key, r.Version, frame, text)
	}
	return req, frame, err
}
