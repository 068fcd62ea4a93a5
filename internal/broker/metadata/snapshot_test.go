package metadata

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// Every snapshot must still match a plain map after later snapshots were derived from it.
func TestSnapshotsAreIndependent(t *testing.T) {
	t.Parallel()
	random := rand.New(rand.NewPCG(1, 2))
	randomName := func() string { return fmt.Sprintf("t%c%d", "._-"[random.IntN(3)], random.IntN(100)) }
	m, model := NewSnapshot(nil), map[string]*Topic{}
	snapshots := map[*Snapshot]map[string]*Topic{}
	for i := range 2000 {
		m = m.next()
		var want []string
		if name := randomName(); model[name] != nil {
			m.remove(model[name])
			require.Nil(t, m.TopicByID(model[name].ID))
			delete(model, name)
			want = []string{name}
		} else {
			model[name] = &Topic{Name: name, ID: [16]byte{byte(i), byte(i >> 8)}}
			m.Put(model[name])
		}
		deleted, known := groupsView{m}.DeletedSince(m.Version - 1)
		require.True(t, known)
		require.Equal(t, want, deleted)
		_, known = groupsView{m}.DeletedSince(m.Version - 2)
		require.False(t, known)
		if name := randomName(); model[name] == nil {
			twin := strings.NewReplacer(".", "_", "_", ".").Replace(name)
			_, found := m.collides(name)
			require.Equal(t, model[twin] != nil, found, name)
		}
		if i%50 == 0 {
			snapshots[m] = maps.Clone(model)
		}
	}
	for m, model := range snapshots {
		require.Equal(t, slices.Sorted(maps.Keys(model)), m.TopicNames())
		for name, want := range model {
			require.Same(t, want, m.Topic(name))
			require.Same(t, want, m.TopicByID(want.ID))
		}
	}
}
