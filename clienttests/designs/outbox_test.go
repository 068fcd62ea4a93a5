//go:build long

package designs

import "golang.org/x/sync/errgroup"

// relay sends the rows of the outbox until the instance stops.
func (inst instance) relay() error {
	for delay := inst.RelayStart; pause(inst.stop, delay); {
		var rows []*outboxRow
		claim := func() { rows = inst.db.claim(inst.Lease) }
		if err := inst.persist(inst.stop, func() error { return inst.call(inst.stop, "claim", claim) }); err != nil {
			return err
		}
		if len(rows) == 0 {
			delay = inst.RelayPause
			continue
		}
		delay = 0
		if err := inst.send(rows); err != nil {
			return err
		}
	}
	return nil
}

// send finishes its rows even during a stop, so that the next instance does not repeat them.
func (inst instance) send(rows []*outboxRow) error {
	var writes errgroup.Group
	for _, row := range rows {
		writes.Go(func() error {
			return inst.persist(inst.stop, func() error { return inst.write(inst.grace, row.message) })
		})
	}
	if err := writes.Wait(); err != nil {
		return err
	}
	remove := func() { inst.db.remove(rows) }
	return inst.persist(inst.stop, func() error { return inst.call(inst.grace, "delete", remove) })
}
