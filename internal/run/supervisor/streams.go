package supervisor

import (
	"io"
	"os"
	"os/exec"
	"reflect"
	"sync"
	"time"
)

// streams copies a command's input and output. Package exec can do that too, but Cmd.Wait then
// either waits for the child's descendants or closes the pipes that they still use.
type streams struct {
	childEnds, ownEnds []*os.File
	outputs            sync.WaitGroup
	observesStderr     bool
}

// Observed is a writer for a command whose output the incarnation also reads, as it does without a writer.
type Observed struct{ io.Writer }

// connectStreams replaces the command's readers and writers with pipes, unless they are files.
// An output without a writer goes to rest.
func connectStreams(cmd *exec.Cmd, rest io.Writer) (*streams, error) {
	_, isObserved := cmd.Stderr.(*Observed)
	s := &streams{observesStderr: isObserved || cmd.Stderr == nil}
	if cmd.Stdout == nil {
		cmd.Stdout = rest
	}
	if cmd.Stderr == nil {
		cmd.Stderr = rest
	}
	// As in package exec, a shared writer gets one pipe, so that it is not called concurrently.
	shared := reflect.ValueOf(cmd.Stdout).Comparable() && cmd.Stdout == cmd.Stderr
	err := s.connectOutput(&cmd.Stdout, rest)
	if shared {
		cmd.Stderr = cmd.Stdout
	}
	if err == nil {
		err = s.connectOutput(&cmd.Stderr, rest)
	}
	if err == nil {
		err = s.connectInput(&cmd.Stdin)
	}
	if err != nil {
		s.closeChildEnds()
		s.finish()
		return nil, err
	}
	return s, nil
}

func (s *streams) connectOutput(stream *io.Writer, observer io.Writer) error {
	to := *stream
	switch to.(type) {
	case *os.File:
		return nil
	case *Observed:
		to = io.MultiWriter(observer, to)
	}
	r, w, err := os.Pipe()
	if err != nil {
		return err
	}
	*stream, s.childEnds, s.ownEnds = w, append(s.childEnds, w), append(s.ownEnds, r)
	s.outputs.Go(func() {
		_, _ = io.Copy(to, r)
		_, _ = io.Copy(io.Discard, r) // a failed writer must not block the child
	})
	return nil
}

func (s *streams) connectInput(stream *io.Reader) error {
	from := *stream
	if _, ok := from.(*os.File); ok || from == nil {
		return nil
	}
	r, w, err := os.Pipe()
	if err != nil {
		return err
	}
	*stream, s.childEnds, s.ownEnds = r, append(s.childEnds, r), append(s.ownEnds, w)
	go func() { // finish does not wait for it, because the reader may block forever
		_, _ = io.Copy(w, from)
		w.Close()
	}()
	return nil
}

func (s *streams) closeChildEnds() { closeAll(s.childEnds) }

// outputGrace bounds the wait for the end of the output. A daemon that has left the process group
// may keep a pipe open.
const outputGrace = 500 * time.Millisecond

// finish waits for the remaining output.
func (s *streams) finish() {
	timer := time.AfterFunc(outputGrace, func() { closeAll(s.ownEnds) })
	defer timer.Stop()
	s.outputs.Wait()
	closeAll(s.ownEnds)
}

func closeAll(files []*os.File) {
	for _, f := range files {
		f.Close()
	}
}
