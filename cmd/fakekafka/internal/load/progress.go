package load

import (
	"fmt"
	"io"
	"log/slog"
	"time"
)

const (
	// progressAfter is the number of bytes after which progress is first logged. It is a size, so
	// that a small file logs nothing on a slow machine either.
	progressAfter = 8 << 20
	// progressStep is the number of bytes between readings of the clock.
	progressStep     = 1 << 20
	progressInterval = time.Second
)

// progress logs how far a long step of -load has come.
type progress struct {
	log     *slog.Logger
	message string
	total   int64 // 0 if unknown
	next    int64
	logged  time.Time
}

func newProgress(log *slog.Logger, message string, total int64, attrs ...any) *progress {
	return &progress{log: log.With(attrs...), message: message, total: total, next: progressAfter}
}

// reached notes that a number of bytes are done.
func (p *progress) reached(done int64) {
	if done < p.next {
		return
	}
	if p.next = done + progressStep; time.Since(p.logged) < progressInterval {
		return
	}
	p.logged = time.Now()
	if p.total >= done {
		p.log.Info(p.message, "done", fmt.Sprintf("%d%%", 100*done/p.total))
	} else {
		p.log.Info(p.message, "done", fmt.Sprintf("%dMiB", done>>20))
	}
}

// progressReader reports the bytes that it reads.
type progressReader struct {
	io.Reader
	progress *progress
	read     int64
}

func (r *progressReader) Read(b []byte) (int, error) {
	n, err := r.Reader.Read(b)
	r.read += int64(n)
	r.progress.reached(r.read)
	return n, err
}
