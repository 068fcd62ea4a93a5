package dataplane

import (
	"time"

	"github.com/fakekafka/fakekafka/internal/broker/transport"
)

// awaitFollowers waits until the whole ISR has the request's batches, or until its timeout.
func (p *produceOp) awaitFollowers() error {
	entries := p.unacked
	if len(entries) == 0 {
		return nil
	}
	expire := func() {
		for _, e := range entries {
			e.ack.Expire()
		}
	}
	defer expire()
	defer time.AfterFunc(time.Duration(p.req.TimeoutMillis)*time.Millisecond, expire).Stop()
	defer p.r.EndDelay()
	for _, e := range entries {
		p.r.NoteDelay(transport.Delay{Kind: transport.ByFollowers, Name: e.part.Topic})
		if err := p.r.WaitFor(transport.ForReplicas, e.ack.Done, transport.DropRequest); err != nil {
			return err
		}
		if e.resp.ErrorCode == 0 {
			e.resp.ErrorCode = int16(e.ack.Code)
		}
	}
	return nil
}
