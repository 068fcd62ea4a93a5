package fetchsession

// partitionMap maps topic partitions to values. The zero V means that there is no entry. It caches
// the last topic, because adjacent partitions in a request usually have the same one. The zero
// value is an empty map. It has functions in place of methods, so that importers of Session do not
// compile them.
type partitionMap[V comparable] struct {
	topics   map[topicKey]*numberMap[V]
	last     *numberMap[V]
	lastKey  Partition // a partition of the topic cached in last
	expected int       // an estimate of the number of entries
}

// numberMap maps one topic's partition numbers to values. It uses a slice for numbers that are
// small relative to the expected number of entries, which is the usual case, and a map for others.
type numberMap[V comparable] struct {
	dense  []V
	sparse map[int32]V
	count  int
}

func getNumber[V comparable](b *numberMap[V], number int32) (v V) {
	if number >= 0 && int(number) < len(b.dense) {
		return b.dense[number]
	}
	return b.sparse[number]
}

func setNumber[V comparable](b *numberMap[V], number int32, v V, expected int) {
	b.count++
	if number >= 0 && int(number) < 4*expected+64 {
		if n := int(number) + 1; n > len(b.dense) {
			growDense(b, n)
		}
		b.dense[number] = v
		return
	}
	if b.sparse == nil {
		b.sparse = map[int32]V{}
	}
	b.sparse[number] = v
}

// growDense extends dense to length n, and moves the entries that now fit from sparse to dense.
func growDense[V comparable](b *numberMap[V], n int) {
	b.dense = append(b.dense, make([]V, n-len(b.dense))...)
	if len(b.sparse) == 0 {
		return
	}
	for number, v := range b.sparse {
		if number >= 0 && int(number) < n {
			b.dense[number] = v
			delete(b.sparse, number)
		}
	}
}

func removeNumber[V comparable](b *numberMap[V], number int32) {
	var zero V
	b.count--
	if number >= 0 && int(number) < len(b.dense) {
		b.dense[number] = zero
		return
	}
	delete(b.sparse, number)
}

func eachNumber[V comparable](b *numberMap[V], fn func(V)) {
	var zero V
	for _, v := range b.dense {
		if v != zero {
			fn(v)
		}
	}
	for _, v := range b.sparse {
		fn(v)
	}
}

// topicMap returns the entries of p's topic, or nil if there are none.
func topicMap[V comparable](t *partitionMap[V], p *Partition, byID bool) *numberMap[V] {
	if t.last == nil || !p.sameTopic(&t.lastKey, byID) {
		t.last, t.lastKey = t.topics[p.topicKey(byID)], *p
	}
	return t.last
}

// getPartition returns the partition's value, or the zero V.
func getPartition[V comparable](t *partitionMap[V], p *Partition, byID bool) (v V) {
	if b := topicMap(t, p, byID); b != nil {
		return getNumber(b, p.Partition)
	}
	return v
}

// putIfAbsent stores v unless the partition has a value. It returns the existing value, or the zero
// V if it stored v.
func putIfAbsent[V comparable](t *partitionMap[V], p *Partition, byID bool, v V) (existing V) {
	b := topicMap(t, p, byID)
	if b == nil {
		if t.topics == nil {
			t.topics = map[topicKey]*numberMap[V]{}
		}
		b = &numberMap[V]{}
		t.topics[p.topicKey(byID)] = b
		t.last, t.lastKey = b, *p
	}
	var zero V
	if existing = getNumber(b, p.Partition); existing == zero {
		setNumber(b, p.Partition, v, t.expected)
	}
	return existing
}

// removePartition deletes the partition's entry, which must exist.
func removePartition[V comparable](t *partitionMap[V], p *Partition, byID bool) {
	b := topicMap(t, p, byID)
	if removeNumber(b, p.Partition); b.count == 0 {
		delete(t.topics, p.topicKey(byID))
		t.last = nil
	}
}
