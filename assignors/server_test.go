package assignors

import (
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// Callers of Assign detect an unchanged target by the identity of its map.
func TestUnchangedTargetsAreTheSameMap(t *testing.T) {
	t.Parallel()
	for _, a := range []ServerAssignor{NewUniform(), NewServerRange()} {
		for _, homogeneous := range []bool{true, false} {
			in := serverGroup(7, 3, 10)
			in.Homogeneous = homogeneous
			targets, err := a.Assign(in)
			require.NoError(t, err)
			for i := range in.Members {
				in.Members[i].Target = targets[in.Members[i].ID]
			}
			again, err := a.Assign(in)
			require.NoError(t, err)
			for id, target := range targets {
				if reflect.ValueOf(target).Pointer() != reflect.ValueOf(again[id]).Pointer() {
					t.Errorf("%s, homogeneous %v: %s got a different map: %v", a.Name(), homogeneous, id, again[id])
				}
			}
		}
	}
}

// A wrong Homogeneous flag must not give a member an unsubscribed topic, or leave a subscribed
// topic unassigned.
func TestWrongHomogeneousFlagIsIgnored(t *testing.T) {
	t.Parallel()
	for _, a := range []ServerAssignor{NewUniform(), NewServerRange()} {
		for _, swap := range []bool{false, true} {
			in := checkedInput()
			if swap {
				in.Members[0].ID, in.Members[1].ID = in.Members[1].ID, in.Members[0].ID
				slices.Reverse(in.Members)
			}
			want, err := a.Assign(in)
			require.NoError(t, err)
			in.Homogeneous = true
			got, err := Checked(a).Assign(in)
			if err != nil {
				t.Errorf("%s: %v", a.Name(), err)
			}
			assert.Equal(t, want, got, "%s, members swapped %v", a.Name(), swap)
		}
	}
}

func TestServerErrors(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name   string
		change func(*ServerInput)
		want   string
	}{
		{"a topic that has just been deleted", func(in *ServerInput) { delete(in.Topics, idOrders) },
			"a member subscribes to topic id AQAAAAAAAAAAAAAAAAAAAA, which the metadata does not know"},
		{"two members with one id", func(in *ServerInput) { in.Members[1].ID = "m0" }, `the group lists member "m0" twice`},
		{"a partition in two targets", func(in *ServerInput) {
			in.Homogeneous, in.Members[1].Topics, in.Members[1].Target = true, in.Members[0].Topics, Partitions{idOrders: {1}}
		},
			`the previous target gives partition 1 of topic orders to "m0" and to "m1"`},
		{"too many partitions", func(in *ServerInput) {
			in.Topics[idOrders] = ServerTopic{Partitions: 1 << 30}
			in.Topics[idPayments] = ServerTopic{Partitions: 1 << 30}
		}, "the subscribed topics have more than 2147483647 partitions"},
	} {
		in := checkedInput()
		c.change(&in)
		if _, err := NewUniform().Assign(in); err == nil || !strings.HasSuffix(err.Error(), c.want) {
			t.Errorf("%s: got %v, want …%s", c.name, err, c.want)
		}
	}
}

func TestServerAssignorsWithoutMembers(t *testing.T) {
	t.Parallel()
	for _, a := range []ServerAssignor{NewUniform(), NewServerRange()} {
		if got, err := a.Assign(ServerInput{}); err != nil || got == nil || len(got) != 0 {
			t.Errorf("%s: %v %v", a.Name(), got, err)
		}
	}
}

// Java orders strings by UTF-16 code unit. The reference implementation here uses utf16.Encode.
func TestCompareJava(t *testing.T) {
	t.Parallel()
	rng := rand.New(rand.NewPCG(1, 1))
	letters := []rune("aB_0é\uD7FF\uE000\uFFFD\U00010000\U0010FFFF")
	var all []string
	for range 300 {
		var b strings.Builder
		b.WriteString("consumer-")
		for range rng.IntN(5) {
			b.WriteRune(letters[rng.IntN(len(letters))])
		}
		all = append(all, b.String())
	}
	naive := func(a, b string) int { return slices.Compare(utf16.Encode([]rune(a)), utf16.Encode([]rune(b))) }
	for _, a := range all {
		for _, b := range all {
			if got, want := compareJava(a, b), naive(a, b); sign(got) != sign(want) {
				t.Fatalf("%q and %q: got %d, want %d", a, b, got, want)
			}
		}
	}
	order, _ := javaOrder(len(all), func(i int) string { return all[i] })
	for k := 1; k < len(order); k++ {
		if c := naive(all[order[k-1]], all[order[k]]); c > 0 || c == 0 && order[k-1] > order[k] {
			t.Fatalf("%q before %q", all[order[k-1]], all[order[k]])
		}
	}
}

func sign(n int) int {
	switch {
	case n < 0:
		return -1
	case n > 0:
		return 1
	}
	return 0
}

// Java compares a topic ID as two signed numbers, so an ID that starts with 0x80 or more sorts
// first.
func TestCompareTopicIDs(t *testing.T) {
	t.Parallel()
	ids := []TopicID{{0: 0x80}, {0: 0xFF}, {8: 0x80}, {}, {15: 1}, {8: 1}, {7: 1}, {0: 0x7F}}
	if !slices.IsSortedFunc(ids, compareTopicIDs) {
		slices.SortFunc(ids, compareTopicIDs)
		t.Errorf("sorted: %v", ids)
	}
}

// Kafka's sets do not always iterate in ascending order. A member above its quota keeps the first
// partitions of its list, and new partitions come after retained ones.
func TestAssignOrdered(t *testing.T) {
	t.Parallel()
	ordered, ok := NewUniform().(OrderedServerAssignor)
	require.True(t, ok, "uniform does not implement OrderedServerAssignor")
	in := ServerInput{
		Homogeneous: true,
		Topics:      map[TopicID]ServerTopic{idOrders: {Name: "orders", Partitions: 7}, idPayments: {Name: "payments", Partitions: 2}},
		Members: []ServerMember{
			{ID: "m0", Target: Partitions{idOrders: {4, 1, 3, 0, 5}}},
			{ID: "m1", Target: Partitions{idPayments: {1}, idOrders: {6}}},
			{ID: "m2"},
		},
	}
	for i := range in.Members {
		in.Members[i].Topics = []TopicID{idPayments, idOrders}
	}
	got, err := ordered.AssignOrdered(in)
	require.NoError(t, err)
	want := [][]Share{
		{{idOrders, []int32{4, 1, 3}}},
		{{idOrders, []int32{6, 2}}, {idPayments, []int32{1}}},
		{{idOrders, []int32{0, 5}}, {idPayments, []int32{0}}},
	}
	assert.Equal(t, want, got)
}

// The last member in input order gets the extra partition, regardless of member IDs.
func TestAssignOrderedUsesInputOrder(t *testing.T) {
	t.Parallel()
	topic := TopicID{1}
	in := ServerInput{
		Homogeneous: true,
		Topics:      map[TopicID]ServerTopic{topic: {Name: "t", Partitions: 3}},
		Members:     []ServerMember{{ID: "b", Topics: []TopicID{topic}}, {ID: "a", Topics: []TopicID{topic}}},
	}
	shares, err := NewUniform().(OrderedServerAssignor).AssignOrdered(in)
	want := [][]Share{{{topic, []int32{0}}}, {{topic, []int32{1, 2}}}}
	if err != nil || !reflect.DeepEqual(want, shares) {
		t.Errorf("want %v, got %v (%v)", want, shares, err)
	}
}

// Shares are sorted by topic ID. A nil list means an unchanged target, and an empty list means no
// partitions.
func TestAssignOrderedReturnsShares(t *testing.T) {
	t.Parallel()
	for _, a := range []ServerAssignor{NewUniform(), NewServerRange()} {
		for _, homogeneous := range []bool{true, false} {
			in := serverGroup(5, 1, 3)
			in.Homogeneous = homogeneous
			shares, err := a.(OrderedServerAssignor).AssignOrdered(in)
			require.NoError(t, err)
			got := 0
			for i, list := range shares {
				assert.NotNil(t, list, "%s: new member %d is reported as unchanged", a.Name(), i)
				for _, s := range list {
					got += len(s.Partitions)
				}
				in.Members[i].Target = Partitions{}
				for _, s := range list {
					in.Members[i].Target[s.Topic] = s.Partitions
				}
			}
			if len(shares) != 5 || got != 3 {
				t.Errorf("%s: %v", a.Name(), shares)
			}
			again, err := a.(OrderedServerAssignor).AssignOrdered(in)
			if err != nil || !reflect.DeepEqual(again, make([][]Share, 5)) {
				t.Errorf("%s: unchanged group: got %v, %v, want only nil lists", a.Name(), again, err)
			}
		}
	}
	p := Partitions{TopicID{1}: {4}, TopicID{0x80}: {2, 3}, TopicID{2}: {}}
	assert.Equal(t, []Share{{TopicID{0x80}, []int32{2, 3}}, {TopicID{1}, []int32{4}}}, p.Shares())
}
