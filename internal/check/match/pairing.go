package match

// pairing maintains a maximum matching between patterns and records as records arrive. A greedy
// choice would fail when a broad pattern takes the only record that a narrow one accepts.
type pairing struct {
	index      *index
	duplicates bool // keep the candidates that are left over
	candidates []*candidate
	paired     int
	trail      []*class // visited by the current search
}

// candidate is a record that matches at least one pattern.
type candidate struct {
	record  *Record
	classes []*class
	class   *class // nil if every pattern that it matches is taken
}

// add reports whether r matches a pattern, and whether the pairing keeps it. A record that gets no
// pattern now never gets one.
func (p *pairing) add(r *Record) (matches, kept bool) {
	classes := p.index.lookup(r)
	if len(classes) == 0 {
		return false, false
	}
	c := &candidate{record: r, classes: classes}
	p.trail = p.trail[:0]
	if p.place(c) {
		p.paired++
		for _, class := range p.trail {
			class.visited = false
		}
	} else if !p.duplicates {
		return true, false
	}
	p.candidates = append(p.candidates, c)
	return true, true
}

// place searches for an augmenting path. Classes that a failed search has visited can never make
// room again, so they stay marked; this keeps a flood of duplicates linear.
func (p *pairing) place(c *candidate) bool {
	for _, class := range c.classes {
		if class.assigned < class.size {
			class.assign(c)
			return true
		}
	}
	for _, class := range c.classes {
		if class.visited {
			continue
		}
		class.visited, p.trail = true, append(p.trail, class)
		last := len(class.movable) - 1
		for i := last; i >= 0; i-- {
			if p.place(class.movable[i]) {
				class.movable[i] = class.movable[last]
				class.movable = class.movable[:last]
				class.assigned--
				class.assign(c)
				return true
			}
		}
	}
	return false
}

func (class *class) assign(c *candidate) {
	c.class = class
	class.assigned++
	if len(c.classes) > 1 {
		class.movable = append(class.movable, c)
	}
}

// matchedClasses returns the classes that match one of the candidates.
func (p *pairing) matchedClasses() map[*class]bool {
	matched := map[*class]bool{}
	for _, c := range p.candidates {
		for _, class := range c.classes {
			matched[class] = true
		}
	}
	return matched
}

// partners returns each pattern's record, or nil, and the duplicates.
func (p *pairing) partners() (partners, surplus []*Record) {
	byClass := map[*class][]*Record{}
	for _, c := range p.candidates {
		byClass[c.class] = append(byClass[c.class], c.record)
	}
	partners = make([]*Record, len(p.index.classOf))
	for i, class := range p.index.classOf {
		if records := byClass[class]; len(records) > 0 {
			partners[i], byClass[class] = records[0], records[1:]
		}
	}
	return partners, byClass[nil]
}
