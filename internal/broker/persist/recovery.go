package persist

import (
	"errors"
	"time"

	"github.com/fakekafka/fakekafka/internal/broker/datadir"
	"github.com/fakekafka/fakekafka/internal/broker/metadata"
)

const (
	retryInterval = 250 * time.Millisecond
	// warningInterval limits the log. On a nearly full disk, failure and recovery alternate.
	warningInterval = 30 * time.Second
)

// writeFailed reports a failed write and schedules a retry. Any goroutine may call it.
func (m *Manager) writeFailed(err error) {
	if m.retrying.Swap(true) {
		return
	}
	m.Loop.Post(func() {
		if time.Since(m.lastWarning) > warningInterval {
			m.lastWarning = time.Now()
			text := "cannot write to the data directory; clients' writes fail until the disk accepts them again"
			if errors.Is(err, datadir.ErrRemoved) {
				text = "the data directory has lost files; clients' writes fail until you move the same files back (not copies), or stop the cluster and run fakekafka repair"
			}
			m.Log.Error(text, "path", m.path, "error", err)
		}
		m.AfterReal(retryInterval, func() {
			m.retrying.Store(false)
			_ = m.retry() // another failure calls writeFailed again
		})
	})
}

// retry writes what a failure has left in memory. It runs on the loop.
func (m *Manager) retry() error {
	err := m.dir.Recover(m.Meta.SaveLogs)
	if m.dir.Err() == nil {
		m.Meta.Change(func(*metadata.Snapshot) {}) // the coordinator writes the markers that were rejected
	}
	return err
}
