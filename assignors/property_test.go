package assignors

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/testkit/long"
)

var builtIn = []string{"range", "roundrobin", "sticky", "cooperative-sticky", "uniform", "server-range"}

func mustNamed(name string) Assignor {
	a, err := Named(name)
	if err != nil {
		panic(err)
	}
	return a
}

// chooser returns a number in [0, n), from a seeded generator or from the fuzzer's input.
type chooser func(n int) int

func (d chooser) chance(percent int) bool { return d(100) < percent }

// TestProperties simulates groups with every assignor and checks the invariants after each step.
// The groups may have racks. Steps include joins, leaves, new partitions, deleted topics and
// changed subscriptions.
func TestProperties(t *testing.T) {
	t.Parallel()
	seeds := long.Count(30, 150)
	for _, name := range builtIn {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			for seed := range seeds {
				rng := rand.New(rand.NewPCG(uint64(seed), 7))
				c := simulation{a: mustNamed(name), d: rng.IntN, shuffle: rng}
				for step := range 6 {
					require.NoError(t, c.step(), "seed %d, step %d", seed, step)
				}
			}
		})
	}
}

// TestPropertiesWithInvalidClaims checks the invariants that hold whatever members send: unknown
// topics and partitions, duplicate claims, random generations and malformed user data.
func TestPropertiesWithInvalidClaims(t *testing.T) {
	t.Parallel()
	for _, name := range builtIn {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			for seed := range 800 {
				rng := rand.New(rand.NewPCG(uint64(seed), 11))
				require.NoError(t, checkInvalidClaims(mustNamed(name), chooser(rng.IntN), rng), "seed %d", seed)
			}
		})
	}
}

func checkInvalidClaims(a Assignor, d chooser, rng *rand.Rand) error {
	g := groupWithInvalidClaims(d)
	got, err := a.Assign(g)
	again, errAgain := a.Assign(shuffled(g, rng))
	if fmt.Sprint(err) != fmt.Sprint(errAgain) || !reflect.DeepEqual(got, again) {
		return fmt.Errorf("the result depends on input order\n%v %v\n%v %v\n%+v", got, err, again, errAgain, g)
	}
	if err == nil {
		err = checkValid(g, got, a.Name() == "cooperative-sticky")
	} else if a.Name() == "uniform" && strings.Contains(err.Error(), "the previous target gives") {
		return nil // uniform rejects targets with a duplicate or nonexistent partition
	}
	if err != nil {
		return fmt.Errorf("%w\n%+v\n%v", err, g, got)
	}
	placements, err := Explain(a, g)
	if err != nil {
		return fmt.Errorf("explain: %w", err)
	}
	for _, p := range placements {
		if p.Why == "" {
			return fmt.Errorf("%v is not explained", p.Partition)
		}
	}
	return nil
}

var (
	testTopics  = []string{"orders", "payments", "audit", "t-10", "t-2", "gone"}
	testMembers = []string{"m0", "m1", "m2", "m10", "B", "_x", "a\U00010000", "a\uE000", "m7", "m8"}
	testRacks   = []string{"", "ra", "rb", "rc"}
)

// randomTopics returns a random prefix of testTopics. It never includes "gone", which serves as a
// topic that does not exist.
func randomTopics(d chooser, racks bool) map[string]Topic {
	topics := map[string]Topic{}
	for _, name := range testTopics[:1+d(len(testTopics)-1)] {
		t := Topic{Partitions: int32(d(13))}
		if racks {
			for range t.Partitions {
				var rs []string
				for range d(3) {
					rs = append(rs, testRacks[d(len(testRacks))])
				}
				t.Racks = append(t.Racks, rs)
			}
		}
		topics[name] = t
	}
	return topics
}

func randomSubscription(d chooser) []string {
	var topics []string
	for _, t := range testTopics {
		if d.chance(60) {
			topics = append(topics, t)
		}
	}
	return topics
}

func groupWithInvalidClaims(d chooser) Group {
	racks := d.chance(40)
	g := Group{Topics: randomTopics(d, racks), LedGeneration: int32(d(4))}
	same := randomSubscription(d)
	equal := d.chance(50)
	for _, id := range testMembers[:d(len(testMembers)+1)] {
		m := Member{ID: id, Subscription: Subscription{Topics: same, Generation: int32(d(4)) - 1}}
		if !equal {
			m.Topics = randomSubscription(d)
			if len(m.Topics) > 0 && d.chance(10) {
				m.Topics = append(m.Topics, m.Topics[0])
			}
		}
		if racks && d.chance(70) {
			m.Rack = &testRacks[d(len(testRacks))]
		}
		if d.chance(20) {
			id := fmt.Sprint("i", 9-len(g.Members))
			m.InstanceID = &id
		}
		for range d(8) {
			m.Owned = append(m.Owned, TopicPartition{testTopics[d(len(testTopics))], int32(d(16)) - 1})
		}
		switch d(4) {
		case 0:
			for range d(12) {
				m.UserData = append(m.UserData, byte(d(256)))
			}
		case 1:
			m.UserData = EncodeCooperativeUserData(int32(d(5)) - 1)
		default:
			m.UserData, _ = EncodeStickyUserData(m.Owned, int32(d(5))-1)
		}
		g.Members = append(g.Members, m)
	}
	return g
}

func shuffled(g Group, rng *rand.Rand) Group {
	g.Members = shuffle(g.Members, rng)
	g.Topics = maps.Clone(g.Topics)
	for i := range g.Members {
		m := &g.Members[i]
		m.Topics = shuffle(m.Topics, rng)
		m.Owned = shuffle(m.Owned, rng)
	}
	return g
}

// checkValid checks that every member has a sorted list and that each assigned partition exists and
// has one owner, which subscribes to it. Unless mayWithhold is set, every partition of a subscribed
// topic must be assigned.
func checkValid(g Group, got map[string][]TopicPartition, mayWithhold bool) error {
	owner := map[TopicPartition]string{}
	if len(got) != len(g.Members) {
		return fmt.Errorf("the result has %d members, want %d", len(got), len(g.Members))
	}
	for _, m := range g.Members {
		tps, ok := got[m.ID]
		if !ok || tps == nil {
			return fmt.Errorf("%s is missing from the result", m.ID)
		}
		if !slices.IsSortedFunc(tps, compareTopicPartitions) {
			return fmt.Errorf("%s: not sorted: %v", m.ID, tps)
		}
		for _, tp := range tps {
			switch {
			case tp.Partition < 0 || tp.Partition >= g.Topics[tp.Topic].Partitions:
				return fmt.Errorf("%s got %v, which does not exist", m.ID, tp)
			case !slices.Contains(m.Topics, tp.Topic):
				return fmt.Errorf("%s got %v and does not subscribe to it", m.ID, tp)
			case owner[tp] != "":
				return fmt.Errorf("%s got %v, as did %s", m.ID, tp, owner[tp])
			}
			owner[tp] = m.ID
		}
	}
	if mayWithhold {
		return nil
	}
	for _, m := range g.Members {
		for _, topic := range m.Topics {
			for p := range g.Topics[topic].Partitions {
				if tp := (TopicPartition{topic, p}); owner[tp] == "" {
					return fmt.Errorf("%v is unassigned", tp)
				}
			}
		}
	}
	return nil
}

// simulation is a group that changes randomly and whose members report their partitions correctly.
type simulation struct {
	a       Assignor
	d       chooser
	shuffle *rand.Rand
	g       Group
	joined  int
	racks   bool
	equal   bool
}

func (c *simulation) change() {
	if c.g.Topics == nil {
		c.racks, c.equal = c.d.chance(30), c.d.chance(50)
		c.g.Topics = randomTopics(c.d, c.racks)
		for range 1 + c.d(5) {
			c.join()
		}
		return
	}
	c.g.Topics = maps.Clone(c.g.Topics)
	switch c.d(7) {
	case 0, 1:
		c.join()
	case 2:
		if len(c.g.Members) > 1 {
			c.g = c.g.Leave(c.g.Members[c.d(len(c.g.Members))].ID)
		}
	case 3:
		for name, t := range c.g.Topics {
			if name == "orders" {
				t.Partitions += int32(c.d(4))
				c.g.Topics[name] = t
			}
		}
	case 4:
		delete(c.g.Topics, testTopics[c.d(len(testTopics))])
	case 5:
		if topics := randomSubscription(c.d); c.equal {
			for i := range c.g.Members {
				c.g.Members[i].Topics = topics
			}
		} else {
			c.g.Members[c.d(len(c.g.Members))].Topics = topics
		}
	}
}

func (c *simulation) join() {
	if c.joined == len(testMembers) {
		return
	}
	topics := randomSubscription(c.d)
	if c.equal && len(c.g.Members) > 0 {
		topics = c.g.Members[0].Topics
	}
	m := Member{ID: testMembers[(c.joined*7)%len(testMembers)], Subscription: Subscription{Topics: topics, Generation: -1}}
	if c.racks {
		m.Rack = &testRacks[c.d(len(testRacks))]
	}
	c.joined++
	c.g.Members = append(slices.Clone(c.g.Members), m)
}

func (c *simulation) step() error {
	c.change()
	p, err := Predict(c.a, c.g)
	if err != nil {
		return err
	}
	other, err := Predict(c.a, shuffled(c.g, c.shuffle))
	if err != nil || !reflect.DeepEqual(p.Final(), other.Final()) {
		return fmt.Errorf("the result depends on input order: %v %v, %w", p, other, err)
	}
	for _, r := range p.Rounds {
		if err := c.checkRound(r); err != nil {
			return fmt.Errorf("%w\n%+v\n%v", err, r.Before, r)
		}
	}
	if err := c.checkFinal(p); err != nil {
		return fmt.Errorf("%w\n%+v\n%v", err, c.g, p)
	}
	c.g = p.After()
	return nil
}

func (c *simulation) checkRound(r Round) error {
	cooperative := c.a.Name() == "cooperative-sticky"
	if err := checkValid(r.Before, r.Assignment, cooperative); err != nil {
		return err
	}
	assigned := 0
	for _, p := range r.Explain() {
		if p.Why == "" {
			return fmt.Errorf("%v is not explained", p.Partition)
		}
		if (p.Owner != "") != slices.Contains(r.Assignment[p.Owner], p.Partition) {
			return fmt.Errorf("the placement does not match the assignment: %v", p)
		}
		if p.Owner != "" {
			assigned++
		}
		if cooperative && p.Moved() && p.Owner != "" && slices.ContainsFunc(r.Before.Members, func(m Member) bool { return m.ID == p.Before }) {
			return fmt.Errorf("moved without being withheld first: %v", p)
		}
	}
	for _, tps := range r.Assignment {
		assigned -= len(tps)
	}
	if assigned != 0 {
		return fmt.Errorf("%d assigned partitions are not explained", -assigned)
	}
	return nil
}

func (c *simulation) checkFinal(p Prediction) error {
	final, name := p.Final(), c.a.Name()
	if !p.Settled() {
		if !c.racks {
			return fmt.Errorf("not settled after %d rounds", len(p.Rounds))
		}
		return nil
	}
	if err := checkValid(c.g, final, false); err != nil {
		return err
	}
	sticky := name == "sticky" || name == "cooperative-sticky" || name == "uniform"
	if sticky {
		if err := checkBalanced(c.g, final); err != nil {
			return err
		}
		// The next two properties do not hold with racks. As in Kafka, a partition without a
		// replica in its owner's rack is reassigned in every round.
		again, err := Predict(c.a, p.After())
		if err != nil || !c.racks && !reflect.DeepEqual(again.Final(), final) {
			return fmt.Errorf("the assignment of an unchanged group changed: %v %w", again, err)
		}
		if moved, minMoves, ok := countMoves(c.g, final); ok && moved != minMoves && !c.racks {
			return fmt.Errorf("%d partitions moved, want the minimum of %d", moved, minMoves)
		}
	}
	if name == "roundrobin" && sameSubscriptions(c.g) {
		return checkBalanced(c.g, final)
	}
	if _, server := c.a.(serverSide); name == "range" && (server || !c.racks) {
		return checkRanges(c.g, final)
	}
	return nil
}

// checkBalanced checks that no member has two partitions more than another member that could take
// one of them. With equal subscriptions, this means that counts differ by at most 1.
func checkBalanced(g Group, got map[string][]TopicPartition) error {
	for _, c := range g.Members {
		for _, tp := range got[c.ID] {
			for _, d := range g.Members {
				if slices.Contains(d.Topics, tp.Topic) && len(got[c.ID]) > len(got[d.ID])+1 {
					return fmt.Errorf("%s has %d, among them %v; %s, which subscribes to it, has %d", c.ID, len(got[c.ID]), tp, d.ID, len(got[d.ID]))
				}
			}
		}
	}
	return nil
}

func sameSubscriptions(g Group) bool {
	return !slices.ContainsFunc(g.Members, func(m Member) bool { return !slices.Equal(m.Topics, g.Members[0].Topics) })
}

// countMoves returns the number of partitions that current members lost, and the minimum number
// needed to make counts differ by at most 1. ok is false unless all subscriptions are equal.
func countMoves(g Group, got map[string][]TopicPartition) (moved, minMoves int, ok bool) {
	if len(g.Members) == 0 || !sameSubscriptions(g) {
		return 0, 0, false
	}
	total := 0
	for _, topic := range g.Members[0].Topics {
		total += int(g.Topics[topic].Partitions)
	}
	var loads []int
	for _, m := range g.Members {
		load := 0
		for _, tp := range m.Owned {
			if slices.Contains(m.Topics, tp.Topic) && tp.Partition < g.Topics[tp.Topic].Partitions {
				load++
				if !slices.Contains(got[m.ID], tp) {
					moved++
				}
			}
		}
		loads = append(loads, load)
	}
	slices.SortFunc(loads, func(a, b int) int { return b - a })
	for i, load := range loads {
		quota := total / len(loads)
		if i < total%len(loads) {
			quota++
		}
		minMoves += max(0, load-quota)
	}
	return moved, minMoves, true
}

// checkRanges checks that each member's partitions of a topic are consecutive, and that the
// subscribers' counts for the topic differ by at most 1.
func checkRanges(g Group, got map[string][]TopicPartition) error {
	for topic := range g.Topics {
		minCount, maxCount := 1<<30, 0
		for _, m := range g.Members {
			if !slices.Contains(m.Topics, topic) {
				continue
			}
			n, last := 0, int32(-1)
			for _, tp := range got[m.ID] {
				if tp.Topic == topic {
					if n > 0 && tp.Partition != last+1 {
						return fmt.Errorf("%s has a gap in %s: %v", m.ID, topic, got[m.ID])
					}
					n, last = n+1, tp.Partition
				}
			}
			minCount, maxCount = min(minCount, n), max(maxCount, n)
		}
		if maxCount > minCount+1 && minCount < 1<<30 {
			return fmt.Errorf("%s: members have between %d and %d partitions", topic, minCount, maxCount)
		}
	}
	return nil
}
