package assignors

import (
	"reflect"
	"testing"

	"github.com/stretchr/testify/require"
)

// Kafka 4.3.1's sticky assignors loop forever on this group, as a run of the Java classes showed:
// swap avoidance redirects moves so that they form a cycle. Our result must be balanced and stable.
func TestStickyTerminatesOnMoveCycle(t *testing.T) {
	t.Parallel()
	owned := func(topic string, from, to int32) (tps []TopicPartition) {
		for p := from; p <= to; p++ {
			tps = append(tps, TopicPartition{topic, p})
		}
		return tps
	}
	member := func(id string, tps []TopicPartition, topics ...string) Member {
		return Member{ID: id, Subscription: Subscription{Topics: topics, Owned: tps, Generation: 4}}
	}
	g := Group{
		Topics: map[string]Topic{"orders": {Partitions: 5}, "payments": {Partitions: 12}, "refunds": {Partitions: 5}, "audit": {Partitions: 12}},
		Members: []Member{
			member("m0", owned("orders", 0, 1), "orders"),
			member("B", owned("orders", 2, 4), "orders"),
			member("m1", owned("audit", 0, 11), "orders", "payments"), // changed its subscription
			member("a", owned("payments", 3, 11), "payments"),
			member("m7", append(owned("payments", 0, 2), owned("refunds", 0, 4)...), "payments", "refunds"),
		},
	}
	for _, a := range []Assignor{NewSticky(), NewCooperativeSticky()} {
		p, err := Predict(a, g)
		require.NoError(t, err)
		if !p.Settled() {
			t.Fatalf("%s: not settled\n%v", a.Name(), p)
		}
		if err := checkBalanced(g, p.Final()); err != nil {
			t.Errorf("%s: %v\n%v", a.Name(), err, p)
		}
		if again, err := Predict(a, p.After()); err != nil || !reflect.DeepEqual(again.Final(), p.Final()) {
			t.Errorf("%s: %v became %v, %v", a.Name(), p, again, err)
		}
	}
}
