// Package persist connects a cluster to a data directory. It restores the components at the start,
// saves the state that is not in a topic, and withholds acknowledgements while the disk fails.
//
// A data directory mirrors the memory. A log passes each batch to its file before it appends the
// batch, and Partition.changed of package metadata stores all other changes of a log. These writes
// are synchronous, even on the control loop. If a crash interrupts a change that spans several
// files, the next start completes it.
package persist

import (
	"cmp"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/fakekafka/fakekafka/internal/broker/coordinator"
	"github.com/fakekafka/fakekafka/internal/broker/datadir"
	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/internal/broker/quota"
	"github.com/fakekafka/fakekafka/internal/broker/security"
	"github.com/fakekafka/fakekafka/internal/run/faketime"
	"github.com/fakekafka/fakekafka/internal/security/acl"
)

// Options selects a data directory.
type Options struct {
	Path string // "" for none
	datadir.Options
}

// Deps lists the components whose state is stored.
type Deps struct {
	Meta     *metadata.Store
	Security *security.Manager
	ACLs     *acl.Store // nil without an authorizer
	Quotas   *quota.Manager
	Groups   *coordinator.Groups
	Txns     *coordinator.Transactions
}

// Manager keeps a cluster's state in a data directory.
type Manager struct {
	eventloop.Env
	Deps
	path     string
	dir      *datadir.Dir
	retrying atomic.Bool
	closing  sync.Once
	closeErr error

	// These belong to the control loop.
	cluster     datadir.Cluster
	restored    bool
	lastWarning time.Time

	deletedCredentials map[string]datadir.CredentialID
}

// Open locks and verifies the directory and restores the clock. It must be called before any
// component reads the clock.
func Open(e eventloop.Env, o Options) (_ *Manager, err error) {
	m := &Manager{Env: e, path: o.Path}
	if faketime.Enabled && !faketime.InBubble() && !e.Clock.Manual() {
		o.ClockLagMs = clockLag(o.Path).Milliseconds()
	}
	if m.dir, err = datadir.Open(o.Path, o.Options); err != nil {
		return nil, m.wrap(err)
	}
	clusters, err := datadir.Read(m.dir, datadir.Clusters)
	if err != nil {
		return nil, m.wrap(cmp.Or(err, m.dir.Close()))
	}
	m.cluster = clusters[""]
	e.Clock.Restore(m.cluster.SkippedNs, m.cluster.ManualTime)
	return m, nil
}

// Starts returns how often the directory was restored. It returns 0 for a nil Manager.
func (m *Manager) Starts() int64 {
	if m == nil {
		return 0
	}
	return m.cluster.Starts
}

func (m *Manager) wrap(err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("data directory %s: %w", m.path, err)
}

// Restore loads the stored state into new components, before the loop starts. clusterID is the ID
// that the user has asked for, if any.
func (m *Manager) Restore(d Deps, clusterID string) error {
	m.Deps = d
	if stored := m.cluster.ID; stored != "" && clusterID != "" && stored != clusterID {
		return m.wrap(fmt.Errorf("it belongs to cluster %q, not %q; use that cluster ID or another directory", stored, clusterID))
	}
	m.cluster.ID = cmp.Or(m.cluster.ID, d.Meta.ClusterID)
	d.Meta.ClusterID = m.cluster.ID
	// No start may repeat the topic, member or producer IDs of another, even with the same seed.
	d.Meta.Rand = rand.New(rand.NewPCG(d.Meta.Rand.Uint64(), uint64(m.cluster.Starts)))
	d.Txns.StartProducerIDsAt(m.cluster.Starts << 32)
	m.cluster.Starts++
	datadir.Put(m.dir, datadir.Clusters, "", m.cluster)

	if err := m.restoreSettings(); err != nil {
		return m.wrap(err)
	}
	topics, err := d.Meta.RestoreTopics(m.dir)
	if err == nil {
		err = m.dir.Start(m.Log, m.writeFailed)
	}
	if err != nil {
		return m.wrap(err)
	}
	m.restored = true
	d.Meta.Change(func(s *metadata.Snapshot) { // the coordinators replay their topics now
		for _, t := range topics {
			s.Put(t)
		}
	})
	d.Groups.Restored()
	if m.dir.Err() == nil { // otherwise retry does this
		_ = d.Meta.ConfirmOffsets()
	}
	d.Security.OnChange = func() error { return m.wrap(datadir.Unstored(m.saveSettings())) }
	m.SaveClock()
	m.Log.Info("data directory opened", "path", m.path, "topics", len(topics), "groups", len(d.Groups.IDs()))
	if skipped := time.Duration(m.cluster.SkippedNs); skipped > 0 && !m.Clock.Manual() {
		m.Log.Warn("the clock is still ahead from an earlier fast-forward", "by", skipped.Round(time.Second))
	}
	return nil
}

// MissingTopics returns the specs of the topics that were not restored. It warns about a stored
// topic that differs from its spec.
func (m *Manager) MissingTopics(specs []metadata.TopicSpec) []metadata.TopicSpec {
	return slices.DeleteFunc(slices.Clone(specs), func(s metadata.TopicSpec) bool {
		t := m.Meta.Load().Topic(s.Name)
		if t == nil {
			return false
		}
		compare := func(what string, stored, given any) {
			if stored != given {
				m.Log.Warn("the topic keeps its stored setting; alter or delete the topic to change it",
					"topic", s.Name, "setting", what, "stored", stored, "given", given)
			}
		}
		if s.Partitions > 0 {
			compare("partitions", len(t.Partitions), int(s.Partitions))
		}
		if s.ReplicationFactor > 0 {
			compare("replicas", len(t.Partitions[0].State.Load().Replicas), int(s.ReplicationFactor))
		}
		for name, value := range s.Configs {
			compare(name, m.Meta.Configs.ExportTopic(s.Name)[name], value)
		}
		return true
	})
}

// SaveClock stores the clock if it has been moved. It runs on the loop.
func (m *Manager) SaveClock() {
	stored := &m.cluster.SkippedNs
	if m.Clock.Manual() {
		stored = &m.cluster.ManualTime
	}
	if current := m.Clock.Export(); *stored != current {
		*stored = current
		datadir.Put(m.dir, datadir.Clusters, "", m.cluster)
		_ = m.dir.Flush() // writeFailed retries
	}
}

// Close saves what is left and unlocks the directory. It runs after the loop has ended. It may be
// called more than once, and on a nil Manager.
func (m *Manager) Close() error {
	if m == nil {
		return nil
	}
	m.closing.Do(func() {
		var err error
		if m.restored {
			err = cmp.Or(m.saveSettings(), m.Meta.CloseLogs())
		}
		// Tests often remove their directory before the cluster stops, so that is not an error.
		if err = cmp.Or(err, m.dir.Close()); errors.Is(err, datadir.ErrRemoved) {
			m.Log.Warn("the data directory has lost files, so the final state was not stored", "path", m.path, "error", err)
		} else {
			m.closeErr = m.wrap(err)
		}
	})
	return m.closeErr
}
