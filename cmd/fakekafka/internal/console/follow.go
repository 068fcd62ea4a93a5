package console

import (
	"context"
	"log/slog"
	"strings"
	"sync"
	"time"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/check/timeline"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/text/display"
)

const (
	eventInterval     = 100 * time.Millisecond
	diagnosisInterval = 500 * time.Millisecond
	eventPage         = 4096
)

// Follow logs a cluster's events and diagnoses until stop is called, which logs the last ones.
func Follow(k *fakekafka.Cluster, log *slog.Logger) (stop func()) {
	f := &follower{k: k, log: log}
	done := make(chan struct{})
	var wg sync.WaitGroup
	wg.Go(func() { poll(eventInterval, done, f.logEvents) })
	wg.Go(func() { poll(diagnosisInterval, done, f.logDiagnoses) })
	return sync.OnceFunc(func() {
		close(done)
		wg.Wait()
		f.logEvents()
		f.logDiagnoses()
	})
}

// poll calls fn repeatedly. It slows down in a large cluster, to spend at most a tenth of the time.
func poll(interval time.Duration, done <-chan struct{}, fn func()) {
	for {
		start := time.Now()
		fn()
		select {
		case <-time.After(max(interval, 10*time.Since(start))):
		case <-done:
			return
		}
	}
}

type follower struct {
	k     *fakekafka.Cluster
	log   *slog.Logger
	next  int64 // the first unread event
	shown map[fakekafka.Diagnosis]bool
}

func (f *follower) logEvents() {
	if !f.log.Enabled(context.Background(), slog.LevelInfo) {
		return
	}
	for end := f.k.Events(f.next, 0).Total; f.next < end; {
		page := f.k.Events(f.next, eventPage)
		f.next = page.Next
		for _, e := range page.Events {
			if level := levelOf(e); f.log.Enabled(context.Background(), level) {
				f.log.LogAttrs(context.Background(), level, describe(e),
					detail("event", string(e.Kind)), detail("group", e.Group), detail("client", e.ClientID))
			}
		}
	}
}

func levelOf(e fakekafka.Event) slog.Level {
	switch e.Kind {
	case groups.EventJoined, groups.EventLeft, groups.EventExpired, groups.EventEvicted, groups.EventReplaced,
		groups.EventFenced, groups.EventRefused, groups.EventRebalance, groups.EventAssigned, groups.EventToldToRevoke,
		groups.EventGroupDeleted, fakekafka.EventFault, fakekafka.EventPaused, fakekafka.EventResumed,
		fakekafka.EventBrokerStopped, fakekafka.EventBrokerStarted, fakekafka.EventTimeMoved,
		fakekafka.EventRecordsReleased, fakekafka.EventRecordsArchived, fakekafka.EventDeadLetters,
		fakekafka.EventStartOffsetSet, core.EventProcess:
		return slog.LevelInfo
	}
	return slog.LevelDebug
}

func describe(e fakekafka.Event) string {
	var words []string
	if e.Group != "" {
		words = append(words, "group "+display.Name(e.Group)+":")
	}
	if e.ClientID != "" {
		words = append(words, display.Name(e.ClientID))
	}
	if e.Member != "" { // members often share a client ID
		words = append(words, "("+display.ShortID(e.Member, e.ClientID)+")")
	}
	// The assignment of a Connect worker has tasks, which the broker cannot read.
	if e.Kind == groups.EventAssigned && len(e.Partitions) == 0 && !strings.Contains(e.Cause, "of the protocol type") {
		e.Kind += " nothing"
	}
	return strings.Join(append(words, timeline.Describe(e)), " ")
}

// logDiagnoses logs each diagnosis once for as long as it lasts.
func (f *follower) logDiagnoses() {
	if !f.log.Enabled(context.Background(), slog.LevelWarn) {
		return
	}
	current := map[fakekafka.Diagnosis]bool{}
	for _, d := range f.k.Diagnoses() {
		key := d
		if d.Kind == fakekafka.DiagnosisMemoryFull {
			key.Message = "" // its count of records grows
		}
		if current[key] = true; !f.shown[key] && !loggedByBroker(d) {
			f.log.Warn(d.Message, detail("diagnosis", string(d.Kind)), detail("group", d.Group), detail("topic", d.Topic), detail("client", d.ClientID))
		}
	}
	f.shown = current
}

func loggedByBroker(d fakekafka.Diagnosis) bool {
	switch d.Kind {
	case fakekafka.DiagnosisDenied, fakekafka.DiagnosisRejectedConnection, fakekafka.DiagnosisUnassignedTopic,
		fakekafka.DiagnosisDroppedDeadLetters:
		return true
	case fakekafka.DiagnosisMemoryFull:
		return d.Topic == ""
	}
	return false
}

func detail(key, value string) slog.Attr {
	if value == "" {
		return slog.Attr{}
	}
	return slog.Any(key, Detail(display.Bounded(value)))
}
