package sharepartition

// State is the delivery state of a record.
type State string

// The first five states are Kafka's.
const (
	Available    State = "available"    // waiting for its first or next delivery
	Acquired     State = "acquired"     // locked by a member
	Acknowledged State = "acknowledged" // accepted by a member
	Archiving    State = "archiving"    // failed, and waiting for its dead letter; see Cause
	Archived     State = "archived"     // will not be delivered again; see Cause
	Skipped      State = "skipped"      // passed over without a delivery; see Cause
	Unknown      State = "unknown"      // finished, but the outcome is no longer remembered
)

// Finished reports whether the group has no work left for a record in this state.
func (s State) Finished() bool { return s != Available && s != Acquired && s != Archiving }

// Cause explains why a record is archived or skipped.
type Cause string

// Causes of Archived. The first two are also those of Archiving. The cause is empty for state that
// was restored from storage.
const (
	Rejected      Cause = "rejected"
	DeliveryLimit Cause = "delivery limit reached"
	Gap           Cause = "no record at this offset" // a transaction marker, or removed by compaction
	Aborted       Cause = "transaction aborted"
	Deleted       Cause = "deleted from the log"
)

// Causes of Skipped.
const (
	AutoReset  Cause = "share.auto.offset.reset"
	AdminReset Cause = "start offset set by an administrator"
	Truncated  Cause = "offset reused after the log was truncated"
)

// NoFailure is the cause of Unknown if the record is known not to have failed.
const NoFailure Cause = "not a failure"

// Delivery is the state of one record.
type Delivery struct {
	State  State
	Cause  Cause
	Count  int    // the number of delivery attempts, as consumers see it
	Member string // the member ID while the record is acquired
}

// MayHaveFailed reports whether the group has, or may have, given up on a record that it should
// have processed.
func (d Delivery) MayHaveFailed() bool {
	gaveUp := d.State == Archiving || d.State == Archived || d.State == Unknown
	return gaveUp && d.Cause != Gap && d.Cause != Aborted && d.Cause != NoFailure
}

// Range is a run of offsets, including Last, that have the same state.
type Range struct {
	First, Last int64
	Delivery
}

// Len returns the number of offsets.
func (r Range) Len() int64 { return r.Last - r.First + 1 }

// appendRange appends r, or extends the last range if r continues it.
func appendRange(list []Range, r Range) []Range {
	if n := len(list) - 1; n >= 0 && list[n].Last+1 == r.First && list[n].Delivery == r.Delivery {
		list[n].Last = r.Last
		return list
	}
	return append(list, r)
}
