//go:build long || e2e

package assertions

import (
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
	"github.com/fakekafka/fakekafka/internal/testkit/long"
)

var seeds = flag.Int("seeds", 32, "number of random scenarios in TestAssertionsAgreeWithClients")

const partitions = 3

// oracle derives the expected results from what clients received and committed. It reads nothing
// from the broker.
type oracle struct {
	mu        sync.Mutex
	received  map[position][]*kgo.Client
	skipped   map[position]bool
	end       [partitions]int64 // after the last record produced
	reach     [partitions]int64 // after the highest record received
	committed [partitions]int64
	owner     [partitions]*kgo.Client // the client that received the latest probe
	done      [partitions]int64       // after the highest record committed since the last admin reset
	unsafe    []string
}

type position struct {
	partition int32
	offset    int64
}

func (o *oracle) receive(cl *kgo.Client, r *kgo.Record) {
	o.mu.Lock()
	defer o.mu.Unlock()
	at := position{r.Partition, r.Offset}
	o.received[at] = append(o.received[at], cl)
	o.reach[r.Partition] = max(o.reach[r.Partition], r.Offset+1)
	delete(o.skipped, at)
	for at.offset = max(o.done[r.Partition], o.committed[r.Partition]); at.offset < r.Offset; at.offset++ {
		if o.received[at] == nil {
			o.skipped[at] = true
		}
	}
}

// noteCommit records a commit by a member, or by an admin client if cl is nil.
func (o *oracle) noteCommit(cl *kgo.Client, p int32, offset int64) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if cl != nil && offset != o.committed[p] && (cl != o.owner[p] || offset > o.reach[p] || offset < o.committed[p]) {
		o.unsafe = append(o.unsafe, fmt.Sprintf("committed in-%d at offset %d", p, offset))
	}
	if cl == nil {
		o.done[p] = 0
	}
	o.committed[p], o.done[p] = offset, max(o.done[p], min(offset, o.end[p]))
}

// scenario drives franz-go consumers through random steps in a synctest bubble.
type scenario struct {
	fixture
	oracle
	random   *rand.Rand
	opts     []kgo.Opt
	sharedID bool
	producer *kgo.Client
	members  []*kgo.Client
	joined   int
}

func TestAssertionsAgreeWithClients(t *testing.T) {
	long.Only(t)
	protocols := [][]kgo.Opt{
		{kgo.Balancers(kgo.RangeBalancer())},
		{kgo.Balancers(kgo.StickyBalancer())},
		{kgo.Balancers(kgo.CooperativeStickyBalancer())},
		{kgo.Balancers(kgo.StickyBalancer()), kgo.ServerSideBalancer()},
	}
	ran, outcomes := 0, map[[2]bool]int{}
	for seed := range *seeds {
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
			ran++
			synctest.Test(t, func(t *testing.T) {
				s := &scenario{
					fixture: start(t, partitions, fakekafka.InMemoryNetwork(), fakekafka.WaitLimit(time.Minute)),
					oracle:  oracle{received: map[position][]*kgo.Client{}, skipped: map[position]bool{}},
					random:  rand.New(rand.NewPCG(uint64(seed), 0)),
					opts:    protocols[seed%4], sharedID: seed&4 != 0,
				}
				if seed&8 != 0 {
					s.opts = append(slices.Clone(s.opts), latest)
				}
				// Slow lookups widen the window in which an owner has no position.
				s.k.On(fakekafka.OffsetFetch).Delay(2 * time.Second)
				s.producer = s.client("producer", kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.ProducerLinger(0))
				s.join()
				s.probe()
				for range 20 {
					s.step()
					s.probe()
					outcomes[s.compare()]++
				}
			})
		})
	}
	t.Log("checks by [records skipped, unsafe commits]:", outcomes)
	if ran >= 32 {
		require.Len(t, outcomes, 4, "each assertion must both pass and fail")
	}
}

// settle advances the bubble's clock until every fetch and heartbeat in flight has returned.
func settle() {
	time.Sleep(time.Second)
	synctest.Wait()
}

func (s *scenario) join() {
	s.joined++
	id := fmt.Sprint("w", s.joined)
	if s.sharedID {
		id = "worker"
	}
	cl := s.consumer(id, s.opts...)
	s.members = append(s.members, cl)
	go func() {
		for {
			fetches := cl.PollFetches(context.Background())
			if fetches.IsClientClosed() {
				return
			}
			fetches.EachRecord(func(r *kgo.Record) { s.receive(cl, r) })
		}
	}()
}

func (s *scenario) produce(p int32, n int) {
	for range n {
		r := &kgo.Record{Topic: "in", Partition: p}
		require.NoError(s.t, s.producer.ProduceSync(s.t.Context(), r).FirstErr())
		s.end[p] = r.Offset + 1
	}
}

func (s *scenario) step() {
	p, i := s.random.Int32N(partitions), s.random.IntN(len(s.members))
	owner, earlier := s.owner[p], 1+s.random.Int64N(s.end[p])
	commit := func(cl *kgo.Client, offset int64) {
		s.commit(cl, p, offset)
		s.noteCommit(cl, p, offset)
	}
	seek := func(offset int64) {
		owner.SetOffsets(map[string]map[int32]kgo.EpochOffset{"in": {p: {Epoch: -1, Offset: offset}}})
	}
	withUnsentRecords := func(do func()) {
		owner.PauseFetchTopics("in")
		settle()
		s.produce(p, 3)
		do()
		owner.ResumeFetchTopics("in")
	}
	steps := []struct {
		name string
		do   func()
	}{
		{"join", s.join},
		{"leave", func() {
			s.members[i].Close()
			s.members = slices.Delete(s.members, i, i+1)
		}},
		{"evict", func() { require.NoError(s.t, s.g.Member(s.g.State().Members[i].ID).Evict()) }},
		{"rebalance", func() { require.NoError(s.t, s.g.Rebalance()) }},
		{"produce during a rebalance", func() {
			s.join()
			s.g.AwaitStable(s.t, len(s.members))
			settle()
			s.produce(p, 2)
			settle()
		}},
		{"restart, perhaps with an admin reset", func() {
			for _, cl := range s.members {
				cl.Close()
			}
			s.members = nil
			s.produce(p, 2)
			if offset := []int64{0, earlier, s.end[p]}[s.random.IntN(3)]; offset > 0 {
				s.reset(p, offset)
				s.noteCommit(nil, p, offset)
			}
		}},
		{"drop connections", func() { s.k.DropConnections(owner.OptValue(kgo.ClientID).(string)); settle() }},
		{"seek back", func() { seek(earlier - 1) }},
		{"seek ahead", func() { withUnsentRecords(func() { seek(s.end[p] - 1) }) }},
		{"commit twice", func() { commit(owner, s.end[p]); commit(s.members[i], s.end[p]) }},
		{"commit by any member", func() { commit(s.members[i], s.end[p]) }},
		{"commit an earlier offset", func() { commit(owner, earlier) }},
		{"commit ahead", func() { withUnsentRecords(func() { commit(owner, s.end[p]+s.random.Int64N(2)) }) }},
	}
	step := steps[s.random.IntN(len(steps))]
	s.t.Logf("%s (partition %d, member %d)", step.name, p, i)
	step.do()
	if len(s.members) == 0 {
		s.join()
	}
}

// probe checks AwaitFetching: a record produced right after it must reach exactly one member.
func (s *scenario) probe() {
	s.g.AwaitStable(s.t, len(s.members))
	s.g.AwaitFetching(s.t)
	for p := range int32(partitions) {
		s.produce(p, 1)
	}
	settle()
	s.mu.Lock()
	defer s.mu.Unlock()
	for p := range int32(partitions) {
		receivers := slices.Compact(s.received[position{p, s.end[p] - 1}])
		require.Equal(s.t, 1, len(receivers), "receivers of the probe in partition %d", p)
		s.owner[p] = receivers[0]
	}
}

var (
	skipText   = regexp.MustCompile(`in-(\d) is fetched .* never sent offsets? (.*), and`)
	commitText = regexp.MustCompile(`committed in-\d at offset \d+`)
)

// compare requires the findings to equal the oracle's, offset by offset. It returns whether there
// are skipped records and whether there are unsafe commits.
func (s *scenario) compare() [2]bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	number := func(text string) int64 {
		n, err := strconv.ParseInt(text, 10, 64)
		require.NoError(s.t, err)
		return n
	}
	skipped := map[position]bool{}
	for _, text := range s.g.Skipped() {
		match := skipText.FindStringSubmatch(text)
		require.NotNil(s.t, match, text)
		for span := range strings.SplitSeq(match[2], ", ") {
			ends := strings.Split(span, "-")
			for offset := number(ends[0]); offset <= number(ends[len(ends)-1]); offset++ {
				skipped[position{int32(number(match[1])), offset}] = true
			}
		}
	}
	require.Equal(s.t, s.skipped, skipped)
	var unsafe []string
	for _, text := range s.g.UnsafeCommits() {
		require.Regexp(s.t, commitText, text)
		unsafe = append(unsafe, commitText.FindString(text))
	}
	require.Equal(s.t, s.unsafe, unsafe)

	want := [2]bool{len(s.skipped) > 0, len(s.unsafe) > 0}
	require.Equal(s.t, want, [2]bool{faketb.FatalMessage(s.t, s.g.RequireNothingSkipped) != "", faketb.FatalMessage(s.t, s.g.RequireSafeCommits) != ""})
	s.g.RequireNoDoubleOwner(s.t) // each probe had one receiver
	return want
}
