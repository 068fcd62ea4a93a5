package process

import (
	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
)

// End describes how an incarnation has ended.
type End = transport.OwnerEnd

// RecordEnd adds the event that reports the incarnation's end. It is called once, after CutOff.
func (l *Link) RecordEnd(cause string, crashed bool) {
	l.noteQuit()
	l.reg.Loop.Post(func() {
		end := &End{Event: l.reg.Journal.NextEvent(), At: l.reg.Clock.Now(), Process: l.owner.FullName, Cause: cause, Crashed: crashed}
		concurrent.Store(&l.owner.End, end)
		l.reg.Journal.Add(model.Event{At: end.At, Kind: journal.EventProcess, ClientID: end.Process, Cause: cause})
	})
}

// EndOf returns the end of the incarnation behind a present or former member. It returns nil if the
// incarnation still runs, or if the member belongs to no process.
func (reg *Registry) EndOf(group, member string) *End {
	reg.mu.Lock()
	defer reg.mu.Unlock()
	if m, ok := reg.members[memberKey{group, member}]; ok {
		return concurrent.Load(&m.owner.End)
	}
	return nil
}
