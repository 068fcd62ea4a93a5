package metadata

import (
	"slices"

	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// elrFeature enables eligible leader replicas (KIP-966).
const elrFeature = "eligible.leader.replicas.version"

// StartsWithELR reports whether a new cluster with these features has eligible leader replicas.
func StartsWithELR(features []wire.Feature) bool {
	return slices.ContainsFunc(features, func(f wire.Feature) bool { return f.Name == elrFeature && f.Finalized > 0 })
}

// SupportedFeatures returns the features of the cluster's release. The caller must not modify them.
func (st *Store) SupportedFeatures() []wire.Feature { return st.supported }

// Feature returns a feature by name, or false if the cluster's release lacks it.
func (st *Store) Feature(name string) (wire.Feature, bool) {
	i := slices.IndexFunc(st.supported, func(f wire.Feature) bool { return f.Name == name })
	if i < 0 {
		return wire.Feature{}, false
	}
	return st.supported[i], true
}

// Finalized returns the finalized level of a feature, or 0 if the cluster's release lacks it. A
// level that another release has stored is limited to the supported range.
func (st *Store) Finalized(name string) int16 {
	f, _ := st.Feature(name)
	if levels := concurrent.Load(&st.Features); levels != nil {
		if level, changed := (*levels)[name]; changed {
			return min(max(level, f.Min), f.Max)
		}
	}
	return f.Finalized
}

// SetFeatures replaces the changed feature levels. It runs on the loop.
func (st *Store) SetFeatures(levels map[string]int16) {
	concurrent.Store(&st.Features, &levels)
	elr := st.Finalized(elrFeature) > 0
	st.Configs.SetELR(elr)
	st.RefreshConfigs()
	st.Change(func(m *Snapshot) { m.noELR = !elr }) // also advances the features' epoch
}
