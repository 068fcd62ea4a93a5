package metadata

import (
	"crypto/sha256"
	"fmt"
)

// maxDeletedNames bounds the memory for stable IDs. Beyond it, new topics get random IDs.
const maxDeletedNames = 100_000

// UseStableIDs derives topic IDs from names, so that the order of creation does not matter.
func (st *Store) UseStableIDs() { st.deletions = map[string]int{} }

func (st *Store) newTopicID(name string) [16]byte {
	if st.deletions == nil {
		return st.NewUUID()
	}
	sum := sha256.Sum256(fmt.Appendf(nil, "%s/%s/%d", st.ClusterID, name, st.deletions[name]))
	return asUUID([16]byte(sum[:16]))
}

// retireTopicID ensures that the next topic of this name gets another ID.
func (st *Store) retireTopicID(name string) {
	if len(st.deletions) == maxDeletedNames {
		st.deletions = nil
	}
	if st.deletions != nil {
		st.deletions[name]++
	}
}
