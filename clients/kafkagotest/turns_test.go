package kafkagotest

import (
	"slices"
	"testing"
)

func TestFramesAreCountedHoweverTheyAreSplit(t *testing.T) {
	large := append([]byte{0, 0, 1, 2}, make([]byte, 258)...)
	stream := slices.Concat([]byte{0, 0, 0, 1, 9}, []byte{0, 0, 0, 0}, large)
	for size := 1; size <= len(stream); size++ {
		var f frameCounter
		for chunk := range slices.Chunk(stream[:len(stream)-1], size) {
			f.add(chunk)
		}
		if f.complete != 2 || f.betweenFrames() {
			t.Fatalf("chunks of %d, one byte before the end: got %+v, want to be in the third frame", size, f)
		}
		if f.add(stream[len(stream)-1:]); f.complete != 3 || !f.betweenFrames() {
			t.Fatalf("chunks of %d: got %+v, want 3 complete frames", size, f)
		}
	}
}
