package datadir

import (
	"container/list"
	"errors"
	"io/fs"
	"os"
	"sync"
	"sync/atomic"
	"syscall"
)

// maxOpenFiles is the most segment files that stay open, however many the system allows.
const maxOpenFiles = 4096

// processFiles serves all directories, because they share the process's limit. It leaves three
// quarters of the descriptors for connections and for the application.
var processFiles = &filePool{limit: func() int { return int(min(descriptorLimit()/4, maxOpenFiles)) }}

// filePool limits the number of open segment files by closing idle ones. A write to a file that is
// already open does not involve the pool.
type filePool struct {
	limit func() int

	mu   sync.Mutex
	open list.List // of *handle; the front is the next candidate for closing
}

// handle is a log's last file. The log holds mu while it uses the file. The pool only tries to lock
// mu, so it never waits for a write.
type handle struct {
	used atomic.Bool // written since the pool last considered closing it

	mu       sync.Mutex
	file     *os.File // nil if it is closed
	info     fs.FileInfo
	entry    *list.Element
	closeErr error // from closing by the pool; the log reports it
}

// add registers a handle whose file was just opened. The caller holds h.mu.
func (p *filePool) add(h *handle) {
	p.shrink(p.limit() - 1)
	p.mu.Lock()
	defer p.mu.Unlock()
	h.entry = p.open.PushBack(h)
}

// release closes a handle's file, if it is open. The caller holds h.mu.
func (p *filePool) release(h *handle) error {
	if h.file != nil {
		p.mu.Lock()
		p.open.Remove(h.entry)
		p.mu.Unlock()
		h.closeErr, h.file = h.file.Close(), nil
	}
	err := h.closeErr
	h.closeErr = nil
	return err
}

// shrink closes idle files until at most n are open, or until all others are in use.
func (p *filePool) shrink(n int) {
	for h := p.takeIdle(n); h != nil; h = p.takeIdle(n) {
		h.closeErr, h.file = h.file.Close(), nil
		h.mu.Unlock()
	}
}

// takeIdle removes an idle handle and returns it locked, if more than n are open. It passes over a
// recently used handle once.
func (p *filePool) takeIdle(n int) *handle {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.open.Len() <= n {
		return nil
	}
	for range 2 * p.open.Len() {
		e := p.open.Front()
		if h := e.Value.(*handle); !h.used.Swap(false) && h.mu.TryLock() {
			p.open.Remove(e)
			return h
		}
		p.open.MoveToBack(e)
	}
	return nil
}

// openFile opens a file. If the process has no descriptor left, it closes the idle files first.
func (p *filePool) openFile(path string, flag int) (*os.File, error) {
	f, err := os.OpenFile(path, flag, 0o600)
	if outOfDescriptors(err) {
		p.shrink(0)
		return os.OpenFile(path, flag, 0o600)
	}
	return f, err
}

func outOfDescriptors(err error) bool {
	return errors.Is(err, syscall.EMFILE) || errors.Is(err, syscall.ENFILE)
}
