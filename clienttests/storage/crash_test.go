//go:build long || e2e

package storage

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/broker"
	"github.com/fakekafka/fakekafka/internal/broker/authz"
	"github.com/fakekafka/fakekafka/internal/broker/brokertest"
	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/internal/testkit/long"
)

var (
	firstSeed = flag.Uint64("first", 1, "the first seed of TestCrashes")
	seeds     = flag.Uint64("seeds", 2, "the number of seeds of TestCrashes")
)

const crashesPerSeed = 60

// TestCrashes crashes a broker at a random write, sometimes after a period in which one kind of file
// cannot grow. The next start must show the last acknowledged state or a later one. Unlike a timed
// kill, this often hits the gap between two writes of one request. Odd seeds use old request versions.
func TestCrashes(t *testing.T) {
	long.Only(t)
	t.Parallel()
	for seed := *firstSeed; seed < *firstSeed+*seeds; seed++ {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			dir, rng := t.TempDir(), rand.New(rand.NewPCG(seed, 0))
			subjects := newSubjects()
			for range crashesPerSeed {
				crashOnce(t, dir, rng, seed%2 == 1, subjects)
			}
			for _, s := range subjects {
				require.Positive(t, s.acknowledged, "%s never changed", s.name)
			}
		})
	}
}

func crashOnce(t *testing.T, dir string, rng *rand.Rand, old bool, subjects []*subject) {
	disk := &crashingDisk{writesLeft: -1}
	c, crash := disk.start(t, dir, metadata.TopicSpec{Name: "fixed", Partitions: 2})
	defer crash()
	s := newSession(t, c, old, rng)
	defer s.Conn.Close()
	for _, subject := range subjects {
		got := subject.read(s)
		require.Contains(t, subject.allowed, got, "%s after a crash", subject.name)
		subject.allowed = []string{got}
	}

	disk.crashAfter(rng.IntN(30))
	const maxSteps = 40 // a full disk rejects most requests before they write
	fullAt := rng.IntN(20)
	for i := 0; i < maxSteps && !disk.crashed(); i++ {
		if i == fullAt {
			files := []string{"catalog", "__consumer_offsets", "__transaction_state", "__share_group_state", "fixed-1"}
			disk.fill(files[rng.IntN(len(files))])
		}
		subject := subjects[rng.IntN(len(subjects))]
		s.subject = subject
		subject.step(s)
	}
}

// subject is a part of the broker's state that clients change and read.
type subject struct {
	name string
	read func(*session) string
	step func(*session) // calls attempt for each change

	allowed      []string // the last acknowledged state, and those attempted since
	acknowledged int
}

// attempt runs a change that leads to a state, and reports whether it was acknowledged.
func (s *session) attempt(state string, change func() bool) bool {
	s.subject.allowed = append(s.subject.allowed, state)
	if !change() {
		return false
	}
	s.subject.allowed = []string{state}
	s.subject.acknowledged++
	return true
}

// crashingDisk rejects all writes after a crash, so the files stay as a killed broker leaves them.
type crashingDisk struct {
	mu         sync.Mutex
	writesLeft int      // negative for no limit
	full       []string // parts of the names of files that cannot grow
}

func (d *crashingDisk) crashAfter(writes int) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.writesLeft = writes
}

func (d *crashingDisk) crashed() bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.writesLeft == 0
}

// fill makes writes to these files fail, and all others succeed.
func (d *crashingDisk) fill(files ...string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.full = files
}

func (d *crashingDisk) writeAt(f *os.File, b []byte, at int64) (int, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.writesLeft == 0 || slices.ContainsFunc(d.full, func(part string) bool { return strings.Contains(f.Name(), part) }) {
		return 0, syscall.ENOSPC
	}
	if d.writesLeft > 0 {
		d.writesLeft--
	}
	return f.WriteAt(b, at)
}

// start runs a broker on the disk until crash is called.
func (d *crashingDisk) start(t *testing.T, dir string, topics ...metadata.TopicSpec) (c *broker.Cluster, crash func()) {
	return d.startWith(t, dir, broker.Options{Topics: topics})
}

func (d *crashingDisk) startWith(t *testing.T, dir string, o broker.Options) (c *broker.Cluster, crash func()) {
	o.Bug = func(text string) { t.Error(text) }
	o.ManualClock, o.ImmediateAutoCreate = time.Now(), true
	o.ACLs = &authz.Options{SuperUsers: []string{"User:ANONYMOUS"}}
	o.Config = map[string]string{
		"offsets.topic.num.partitions": "2", "transaction.state.log.num.partitions": "2", "share.coordinator.state.topic.num.partitions": "2",
	}
	o.Storage.Path, o.Storage.WriteAt = dir, d.writeAt
	c, err := broker.New(o)
	require.NoError(t, err)
	crash = sync.OnceFunc(func() {
		d.crashAfter(0)
		_ = c.Close() // it cannot write
	})
	t.Cleanup(crash)
	return c, crash
}

func newSession(t *testing.T, c *broker.Cluster, old bool, rng *rand.Rand) *session {
	s := &session{Client: brokertest.Dial(t, c), t: t, old: old, rng: rng}
	s.AwaitCoordinator(0, "group")
	s.AwaitCoordinator(1, "transaction")
	return s
}
