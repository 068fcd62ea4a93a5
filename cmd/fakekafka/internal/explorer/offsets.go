package explorer

import (
	"strings"
	"sync"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/internal/search/decode"
)

// startAtInput makes every group start at the first record of a partition for which it has no
// commit, like a group that was running before the input arrived. Most clients would skip the input,
// because auto.offset.reset defaults to latest. The groups' names are not known in advance, so it
// changes the responses and commits nothing. With Config.OffsetReset, it changes only those to the
// first incarnation of each worker.
func (r *run) startAtInput() {
	k, given := r.k, &givenStarts{byProcess: map[*fakekafka.Process]map[decode.Ref]usedBy{}}
	k.On(fakekafka.OffsetFetch).Optional().Rewrite(func(c *fakekafka.Call) {
		resp, ok := c.Response.(*kmsg.OffsetFetchResponse)
		if !ok || c.Process == nil || r.OffsetReset && !startedWithRun(c.Process) {
			return
		}
		start := func(group, topic string, partition int32, offset *int64, code int16) {
			if *offset >= 0 || code != 0 {
				return
			}
			info, err := k.Topic(topic).Describe()
			exists := err == nil && partition >= 0 && int(partition) < len(info.Partitions)
			if !exists || !given.give(c.Process, group, info, partition) {
				return
			}
			*offset = info.Partitions[partition].LogStart
			if !r.OffsetReset && info.Partitions[partition].EndOffset > *offset {
				r.blindSpots.offsetReset.Store(true)
			}
		}
		for _, t := range resp.Topics {
			for i, p := range t.Partitions {
				start(c.Request.(*kmsg.OffsetFetchRequest).Group, t.Topic, p.Partition, &t.Partitions[i].Offset, p.ErrorCode)
			}
		}
		for _, g := range resp.Groups {
			for _, t := range g.Topics {
				for i, p := range t.Partitions {
					start(g.Group, t.Topic, p.Partition, &t.Partitions[i].Offset, p.ErrorCode)
				}
			}
		}
	})
	k.On(fakekafka.Fetch).Optional().Before(given.noteFetch)
	k.On(fakekafka.AnyAPI).Optional().Observe(given.noteAssignment)
	k.On(fakekafka.ShareGroupHeartbeat).Optional().Before(func(c *fakekafka.Call) {
		group := wire.GroupOf(c.Request)
		if _, joins := wire.JoinOf(c.Request); joins && group != "" {
			_ = k.Group(group).SetConfig("share.auto.offset.reset", "earliest") // an error fails the run
		}
	})
}

// startedWithRun reports whether p is neither a restart nor the process of explore.SecondInstance.
func startedWithRun(p *fakekafka.Process) bool {
	return p.Incarnation() == 1 && !strings.HasSuffix(p.Name(), ".2")
}

// givenStarts has the starts that each incarnation has been given since its latest assignment. Once it
// has fetched from one, it must see that there is no commit. A worker that rewinds after an abort
// would otherwise pass without handling that case.
type givenStarts struct {
	mu        sync.Mutex
	byProcess map[*fakekafka.Process]map[decode.Ref]usedBy // each start is listed by name and by ID
}

// usedBy reports for each group that was given a start whether a fetch has followed.
type usedBy map[string]bool

// give notes that an incarnation gets a start. It reports false if the incarnation has used it.
func (g *givenStarts) give(p *fakekafka.Process, group string, topic fakekafka.TopicInfo, partition int32) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.byProcess[p] == nil {
		g.byProcess[p] = map[decode.Ref]usedBy{}
	}
	starts, byName := g.byProcess[p], decode.ByName(topic.Name, partition)
	if starts[byName] == nil {
		starts[byName] = usedBy{}
		starts[decode.ByID(topic.ID, partition)] = starts[byName]
	}
	if starts[byName][group] {
		return false
	}
	starts[byName][group] = false
	return true
}

func (g *givenStarts) noteFetch(c *fakekafka.Call) {
	g.mu.Lock()
	defer g.mu.Unlock()
	for _, p := range decode.FetchPositions(c.Request) {
		used := g.byProcess[c.Process][p.AsSent()]
		for group := range used {
			used[group] = true
		}
	}
}

// noteAssignment forgets an incarnation's starts, because its client may look up its positions again.
func (g *givenStarts) noteAssignment(c *fakekafka.Call) {
	// After a failed SyncGroup, the client joins again and may have dropped its positions too. The
	// assignment of a share group does not count, because its members have no positions.
	_, isSync := c.Response.(*kmsg.SyncGroupResponse)
	if isSync || (wire.Assigns(c.Response) && c.API != fakekafka.ShareGroupHeartbeat) {
		g.mu.Lock()
		defer g.mu.Unlock()
		delete(g.byProcess, c.Process)
	}
}
