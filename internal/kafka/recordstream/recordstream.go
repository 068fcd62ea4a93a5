// Package recordstream lets the broker decode a batch one record at a time, for which package
// partitionlog has no public API. A batch of 1 MiB can decode to 256 MiB.
//
// For the same reason, package match keeps only the records that it may accept or show.
package recordstream

// Stream receives the records of partitionlog.DecodeBatch, which then appends none. Append and
// ListOffsets use only Hold, for their large buffers.
type Stream struct {
	From int64 // earlier offsets are skipped
	// Hold, if set, is called before about this many bytes are allocated for one record. An error
	// ends the decoding.
	Hold func(bytes int) error
	// Yield receives a *partitionlog.Record, which the next call overwrites. Its slices stay valid.
	// Yield returns false to end the decoding.
	Yield func(record any) bool
}

// Slot is embedded in partitionlog.Codecs.
type Slot struct{ stream *Stream }

func (s *Slot) streamSlot() *Slot { return s }

type codecs interface{ streamSlot() *Slot }

// Set directs the records that are decoded with c to s. nil restores the default.
func Set(c codecs, s *Stream) { c.streamSlot().stream = s }

// Of returns the stream of c, or nil.
func Of(c codecs) *Stream { return c.streamSlot().stream }
