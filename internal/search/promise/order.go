package promise

// A Stream is a sequence of output records that has an order.
type Stream struct {
	Key       string
	Partition int32
	// InputKey and Source separate records that share a key but have no order, because they came from
	// different input keys or partitions.
	InputKey string
	Source   int32
}

// Order checks that the records of each stream first appear in the order of their ranks.
type Order map[Stream]int

// Add takes the first appearance of a record. It returns the rank of the record that precedes it in
// its stream, which must be lower. ok is false if there is none, so that nothing was compared.
func (o Order) Add(s Stream, rank int) (before int, ok bool) {
	before, ok = o[s]
	o[s] = rank
	return before, ok
}
