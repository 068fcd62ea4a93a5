package jsonl

import (
	"bufio"
	"fmt"
	"io"
)

// maxValue bounds one JSON value, so that input without an end cannot exhaust memory.
const maxValue = 128 << 20

// limitedReader fails after a number of bytes. An io.LimitedReader would report the end of the
// input instead, so the rest of a file could be lost without an error.
type limitedReader struct {
	text *bufio.Reader
	left int
	err  error // other than io.EOF; the decoder can report it as an error of syntax
}

func (r *limitedReader) Read(p []byte) (int, error) {
	if r.left <= 0 {
		r.err = fmt.Errorf("longer than %d MiB", maxValue>>20)
		return 0, r.err
	}
	n, err := r.text.Read(p[:min(len(p), r.left)])
	if r.left -= n; n == 0 && err != io.EOF {
		r.err = err
	}
	return n, err
}
