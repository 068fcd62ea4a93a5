package bubble

import (
	"bufio"
	"encoding/binary"
	"io"
	"runtime/trace"
	"time"
)

// Event types of the execution trace.
const (
	evEventBatch        = 1
	evGoStart           = 16
	evExperimentalBatch = 49
	evEndOfGeneration   = 52
)

// eventArgs has the number of arguments of each event type as a digit, from Go's package
// internal/trace/tracev2. It is 0 for the types that start a table of stacks, strings or samples.
const eventArgs = "0000000003314342311334311431232223221222534453345"

const (
	traceHeaderSize = 16
	maxBatchSize    = 1 << 20
)

// scheduled traces the process for up to d and sends the IDs of the goroutines that started to run.
// Only the execution trace tells a long wait from a loop of short ones, since their dumps are equal.
// The set is empty if a trace is already being taken, so under go test -trace a loop of short waits
// can be reported as a freeze.
func scheduled(d time.Duration) <-chan map[uint64]bool {
	shares := shared.DoChan("trace "+d.String(), func() (any, error) {
		r, w := io.Pipe()
		result := make(chan map[uint64]bool)
		go func() {
			ids := startedGoroutines(bufio.NewReader(r))
			_, _ = io.Copy(io.Discard, r)
			result <- ids
		}()
		err := trace.Start(w)
		time.Sleep(d)
		if err == nil {
			trace.Stop()
		}
		w.Close()
		return <-result, nil
	})
	ids := make(chan map[uint64]bool, 1)
	go func() { ids <- (<-shares).Val.(map[uint64]bool) }()
	return ids
}

// startedGoroutines reads a trace up to its end, or up to a batch of an unknown type.
func startedGoroutines(r *bufio.Reader) map[uint64]bool {
	ids := map[uint64]bool{}
	_, _ = r.Discard(traceHeaderSize)
	for {
		kind, err := r.ReadByte()
		switch {
		case err == nil && kind == evEndOfGeneration:
			continue
		case err == nil && kind == evExperimentalBatch:
			_, _ = r.Discard(1)
		case err != nil || kind != evEventBatch:
			return ids
		}
		var size uint64
		for range 4 { // generation, thread, timestamp, size
			if size, err = binary.ReadUvarint(r); err != nil {
				return ids
			}
		}
		batch := make([]byte, min(size, maxBatchSize))
		if _, err := io.ReadFull(r, batch); err != nil {
			return ids
		}
		if kind == evEventBatch {
			addStarts(ids, batch)
		}
	}
}

// addStarts finds the GoStart events of a batch. It stops at an event of an unknown type.
func addStarts(ids map[uint64]bool, batch []byte) {
	for len(batch) > 0 && int(batch[0]) < len(eventArgs) && eventArgs[batch[0]] != '0' {
		kind := batch[0]
		batch = batch[1:]
		for arg := range eventArgs[kind] - '0' {
			v, n := binary.Uvarint(batch)
			if n <= 0 {
				return
			}
			if batch = batch[n:]; kind == evGoStart && arg == 1 { // after the timestamp
				ids[v] = true
			}
		}
	}
}
