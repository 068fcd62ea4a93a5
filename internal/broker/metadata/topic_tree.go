package metadata

import "github.com/tidwall/btree"

// topicTree is a sorted, copy-on-write map of topics. The generic tree is hidden in an interface value
// and behind methods that are not inlined. Otherwise each importer of Snapshot would compile it.
type topicTree struct{ tree any }

type topicBTree = btree.Map[string, *Topic]

// treeDegree is low, because each change of a topic copies one node of each level.
const treeDegree = 6

//go:noinline
func newTopicTree() topicTree { return topicTree{btree.NewMap[string, *Topic](treeDegree)} }

//go:noinline
func (tt topicTree) clone() topicTree { return topicTree{tt.tree.(*topicBTree).Copy()} }

//go:noinline
func (tt topicTree) get(key string) *Topic {
	t, _ := tt.tree.(*topicBTree).Get(key)
	return t
}

//go:noinline
func (tt topicTree) set(key string, t *Topic) (replaced bool) {
	_, replaced = tt.tree.(*topicBTree).Set(key, t)
	return replaced
}

//go:noinline
func (tt topicTree) delete(key string) { tt.tree.(*topicBTree).Delete(key) }

//go:noinline
func (tt topicTree) keys() []string { return tt.tree.(*topicBTree).Keys() }

// ceiling returns the first entry whose key is not less than from, or "" and nil.
//
//go:noinline
func (tt topicTree) ceiling(from string) (key string, t *Topic) {
	tt.tree.(*topicBTree).Ascend(from, func(k string, v *Topic) bool {
		key, t = k, v
		return false
	})
	return key, t
}
