package main

import (
	"math/rand/v2"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/testkit/rawclient"
)

// step is one request of a sequence. It has its own seed, so that removing earlier steps does not
// change it.
type step struct {
	seed           uint64
	noRandomFields bool // skips randomizeFields
	noMutations    bool // leaves the frame intact
}

// kind generates the requests of one API.
type kind struct {
	weight int
	key    int16
	fill   func(*gen, kmsg.Request)
}

// on returns the kind for the request type that fill takes.
func on[T any, P interface {
	*T
	kmsg.Request
}](weight int, fill func(*gen, P)) kind {
	return kind{weight, P(new(T)).Key(), func(g *gen, q kmsg.Request) { fill(g, q.(P)) }}
}

// area defines a kind of sequence.
type area struct {
	name             string
	topics           map[string]map[string]string // created before the first step; the configs of each
	partitions       int32                        // of each topic
	setup            func(*gen) []kmsg.Request    // sent after that; they must succeed
	kinds            []kind
	randomizePercent int // share of the requests that get random values in some fields
	mutatePercent    int // share of the frames that are corrupted
	oddPercent       int // share of unusual values among those that fill generates
	// choose picks the API of the next request from the earlier responses. If it is nil, one of
	// kinds is picked by weight.
	choose func(*gen) int16
	// pause precedes some of the steps, so that short timeouts expire.
	pause time.Duration
	// needs has the maximum values, in milliseconds, of configs that Kafka must be started with.
	needs map[string]int
}

// pausesAt reports whether a pause precedes the step.
func (a *area) pausesAt(s step) bool { return a.pause > 0 && s.seed>>8%12 == 0 }

// versions maps each API to the first and last version that Kafka serves.
type versions map[int16][2]int16

// request generates the step's request for one broker, and the mutations of its frame.
func (a *area) request(s step, state *brokerState, served versions) (kmsg.Request, []mutation) {
	g := &gen{r: rand.New(rand.NewPCG(s.seed, 1)), state: state, oddPercent: a.oddPercent, shortTimeouts: a.pause > 0}
	k := a.kindOf(g)
	q := kmsg.RequestForKey(k.key)
	g.api = kmsg.Key(k.key)
	span := served[k.key]
	version := span[0] + int16(g.r.IntN(int(span[1]-span[0])+1))
	if g.r.IntN(3) == 0 {
		version = span[1] // most clients use the newest version
	}
	q.SetVersion(min(version, q.MaxVersion()))
	if d, ok := q.(interface{ Default() }); ok {
		d.Default()
	}
	k.fill(g, q)
	if r := rand.New(rand.NewPCG(s.seed, 2)); r.IntN(100) < a.randomizePercent && !s.noRandomFields {
		(&gen{r: r, state: state, oddPercent: 50, api: g.api}).randomizeFields(q)
	}
	sanitize(q)
	var mutations []mutation
	if r := rand.New(rand.NewPCG(s.seed, 3)); r.IntN(100) < a.mutatePercent && !s.noMutations && !neverMutated[k.key] {
		mutations = mutationsOf(r, len(frameOf(q)))
	}
	return q, mutations
}

func (a *area) kindOf(g *gen) kind {
	if a.choose != nil {
		key := a.choose(g)
		return a.kinds[slices.IndexFunc(a.kinds, func(k kind) bool { return k.key == key })]
	}
	total := 0
	for _, k := range a.kinds {
		total += k.weight
	}
	n := g.r.IntN(total)
	for _, k := range a.kinds {
		n -= k.weight
		if n < 0 {
			return k
		}
	}
	panic("unreachable")
}

func frameOf(q kmsg.Request) []byte { return rawclient.Encode("side", q, 1) }

func pick[T any](r *rand.Rand, choices ...T) T { return choices[r.IntN(len(choices))] }

// gen generates the parts of a request. It makes the same choices for both brokers, but uses each
// broker's own IDs. A change in the order of its random draws changes the requests of every seed.
type gen struct {
	r          *rand.Rand
	state      *brokerState
	oddPercent int
	api        kmsg.Key
	sender     *member // the member that sends the request, in an area that chooses one
	// shortTimeouts selects timeouts that expire during a pause.
	shortTimeouts bool
}

// percent returns true with a probability of n percent.
func (g *gen) percent(n int) bool { return g.r.IntN(100) < n }

// pickName returns one of the names, with the sequence's prefix.
func (g *gen) pickName(names ...string) string { return g.state.prefix + pick(g.r, names...) }

// topic returns one of the sequence's topics, or rarely one that does not exist.
func (g *gen) topic() string {
	if g.percent(4) {
		return g.state.prefix + "none"
	}
	return pick(g.r, g.state.topics...)
}

// topicID returns the ID of a topic, or an unknown ID if the topic has none.
func (g *gen) topicID(topic string) [16]byte {
	if id, ok := g.state.ids[topic]; ok {
		return id
	}
	return [16]byte{15: 9}
}

func (g *gen) group() string { return g.pickName("g1", "g1", "g1", "g2") }

// transaction returns a transactional ID.
func (g *gen) transaction() string { return g.pickName("x1", "x1", "x1", "x2") }

func (g *gen) partition() int32 { return pick[int32](g.r, 0, 0, 0, 1, 1, 1, 2, -1) }

// member returns one of the group's members, or sometimes an unknown one.
func (g *gen) member(group string) member {
	members := g.state.members[group]
	switch {
	case len(members) == 0 || g.percent(4):
		return member{id: pick(g.r, "", "unknown", "m1"), epoch: pick[int32](g.r, 0, 1, -1)}
	case g.percent(50):
		return *members[len(members)-1]
	}
	return *members[g.r.IntN(len(members))]
}

// around usually returns n, and sometimes a neighboring or special value.
func (g *gen) around(n int32) int32 {
	if g.percent(80) {
		return n
	}
	return pick(g.r, n-1, n+1, -1, 0, -2)
}

func (g *gen) instance() *string { return kmsg.StringPtr(pick(g.r, "i1", "i2")) }

// producer returns the producer of a transactional ID, or sometimes one that no broker has issued.
func (g *gen) producer(name string) producer {
	p := g.state.producers[name]
	if p == nil || g.percent(3) {
		return producer{id: pick[int64](g.r, -1, 1<<40, 1<<40+1), epoch: pick[int16](g.r, 0, 1, -1)}
	}
	out := *p
	if g.percent(10) {
		out.epoch += pick[int16](g.r, -1, 1, 1, 2)
	}
	return out
}
