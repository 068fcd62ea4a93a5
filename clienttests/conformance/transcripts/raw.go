package main

import (
	"context"
	"encoding/hex"
	"errors"
	"net"
	"os"
	"time"

	"github.com/twmb/franz-go/pkg/kbin"

	"github.com/fakekafka/fakekafka/clienttests/conformance/internal/tree"
	"github.com/fakekafka/fakekafka/internal/testkit/rawclient"
)

// raw implements @Raw. It sends bytes on a new connection and reads Frames responses. It then waits
// for WaitMs to find out whether the broker closes the connection.
func (r *runner) raw(o *tree.Object) (any, error) {
	data, err := rawBytes(o)
	if err != nil {
		return nil, err
	}
	nc, err := r.dialContext(context.Background(), "tcp", r.bootstrap)
	if err != nil {
		return nil, err
	}
	defer nc.Close()
	if _, err := nc.Write(data); err != nil {
		return nil, err
	}
	frames, closed, err := readFrames(nc, numOf(o.Values["Frames"], 0), int(numOf(o.Values["MaxBytes"], 64)))
	if err != nil {
		return nil, err
	}
	result := tree.NewObject()
	if !closed {
		nc.SetReadDeadline(time.Now().Add(time.Duration(numOf(o.Values["WaitMs"], 500)) * time.Millisecond))
		if _, err := nc.Read(make([]byte, 1)); err == nil {
			result.Set("MoreData", true)
		} else {
			closed = !isTimeout(err)
		}
	}
	result.Set("Frames", frames)
	result.Set("Closed", closed)
	return result, nil
}

// rawBytes returns the bytes to send in one write: Send, which includes any size prefix, and then
// each entry of SendFrames after its size.
func rawBytes(o *tree.Object) ([]byte, error) {
	text, _ := o.Values["Send"].(string)
	data, err := textToBytes(text)
	if err != nil {
		return nil, err
	}
	frames, _ := o.Values["SendFrames"].([]any)
	for _, frame := range frames {
		b, err := textToBytes(tree.Text(frame))
		if err != nil {
			return nil, err
		}
		data = kbin.AppendBytes(data, b)
	}
	return data, nil
}

// readFrames returns the first maxBytes of count frames, or of fewer if the connection closes.
func readFrames(nc net.Conn, count int64, maxBytes int) (frames []any, closed bool, err error) {
	frames = []any{}
	for range count {
		nc.SetReadDeadline(time.Now().Add(5 * time.Second))
		b, err := rawclient.ReadFrame(nc, nil)
		if errors.Is(err, os.ErrDeadlineExceeded) {
			return nil, false, errors.New("no frame within 5 s")
		}
		if err != nil {
			return frames, true, nil
		}
		frame := tree.NewObject()
		if len(b) > maxBytes {
			b = b[:maxBytes]
			frame.Set("Truncated", true)
		}
		frame.Set("Bytes", "hex:"+hex.EncodeToString(b))
		frames = append(frames, frame)
	}
	return frames, false, nil
}

func isTimeout(err error) bool {
	netErr, ok := err.(net.Error)
	return ok && netErr.Timeout()
}
