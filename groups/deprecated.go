package groups

import "time"

// MetadataRequested only advances the shard's time.
//
// Deprecated: It released held heartbeats of classic franz-go members, which are not held.
func (s *Shard) MetadataRequested(now time.Time, _ Client, _ map[string]bool) Effects {
	s.begin(now)
	return s.end()
}

// FetchingStopped only advances the shard's time.
//
// Deprecated: It released held heartbeats of classic franz-go members, which are not held.
func (s *Shard) FetchingStopped(now time.Time, _ Client) Effects {
	s.begin(now)
	return s.end()
}
