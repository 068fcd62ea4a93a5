package match

import "slices"

// Catalog is a growing set of patterns. It finds those that match a record.
type Catalog struct{ index *index }

// NewCatalog returns an empty catalog.
func NewCatalog() *Catalog { return &Catalog{newIndex(nil)} }

// Add adds a pattern for the records of a topic. It returns the first pattern that is identical to p,
// which is p itself if there was none.
func (c *Catalog) Add(t Topic, p *Pattern) (first *Pattern, _ error) {
	if err := p.compile(t.Schemas); err != nil {
		return nil, err
	}
	return c.index.add(p).pattern, nil
}

// Lookup returns the patterns that match a record.
func (c *Catalog) Lookup(r *Record) (found []*Pattern) {
	for _, class := range c.index.lookup(r) {
		found = append(found, class.pattern)
	}
	return found
}

// Closest returns the pattern that most resembles a record that none matches, and how they differ.
// It returns nil if the catalog is empty.
func (c *Catalog) Closest(r *Record) (best *Pattern, notes []string) {
	var bestRank []int
	for _, class := range c.index.classes {
		if rank, differences := class.pattern.distance(r); best == nil || slices.Compare(rank, bestRank) < 0 {
			best, bestRank, notes = class.pattern, rank, differences
		}
	}
	return best, notes
}

// Cursor has the next offset to read in each partition.
type Cursor map[int32]int64

// ReadNew returns the visible records from a cursor on, and advances it. A missing topic has none.
func (t Topic) ReadNew(next Cursor) (records []*Record, _ error) {
	extent, _ := t.Source.Extent(t.Name)
	for i, offsets := range extent.Partitions {
		p := int32(i)
		if next[p] >= offsets.End {
			continue
		}
		err := t.scan(p, next[p], func(r *Record) bool {
			if t.visible(r) {
				records = append(records, r)
			} else if r.Hidden != Aborted {
				return false // it may become visible later
			}
			next[p] = r.Offset + 1
			return true
		})
		if err != nil {
			return nil, err
		}
	}
	return records, nil
}
