package share

import (
	"cmp"
	"fmt"
	"slices"
	"sync"

	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/text/display"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// LossDiagnosis is the kind of diagnosis that reports a LetterLoss.
const LossDiagnosis = "dropped-dead-letters"

// maxLosses bounds the list of losses, because clients choose the names in it.
const maxLosses = 100

// LetterLoss counts the dead letters for one topic that a group has dropped for one reason.
type LetterLoss struct {
	Group, Topic string // shortened by display.Bounded

	cause   string // equal for drops that count as one loss
	first   string // describes the first drop
	remedy  string
	similar string // the dead-letter topic of which Topic is probably a misspelling
	letters int64
}

func (l LetterLoss) String() string {
	text := fmt.Sprintf("%s; %s dropped so far", l.first, textfmt.Count(int(l.letters), "letter"))
	switch {
	case l.similar != "":
		text += fmt.Sprintf("; did you mean %q?", l.similar)
	case l.remedy != "":
		text += "; " + l.remedy + " before the group archives records"
	}
	return display.OneLine(text)
}

// letterLosses outlasts groups and corrected configs, because a dropped letter is never written.
type letterLosses struct {
	mu   sync.Mutex
	list []LetterLoss // oldest first
}

// LetterLosses returns the latest losses of dead letters. It is safe for concurrent use.
func (m *Manager) LetterLosses() []LetterLoss {
	m.losses.mu.Lock()
	defer m.losses.mu.Unlock()
	return slices.Clone(m.losses.list)
}

// recordLoss counts dropped letters, and logs a warning for the first drop of each loss.
func (p *partition) recordLoss(topic string, result letterResult) {
	why, losses := result.dropped, &p.m.losses
	loss := LetterLoss{
		Group: display.Bounded(p.group.id), Topic: display.Bounded(topic), remedy: why.remedy,
		cause: cmp.Or(why.remedy, why.reason), // the reason for an oversized letter includes its size
	}
	for _, r := range result.ranges {
		loss.letters += r.Len()
	}
	losses.mu.Lock()
	defer losses.mu.Unlock()
	same := func(l LetterLoss) bool {
		return l.Group == loss.Group && l.Topic == loss.Topic && l.cause == loss.cause
	}
	if i := slices.IndexFunc(losses.list, same); i >= 0 {
		losses.list[i].letters += loss.letters
		return
	}
	loss.first, loss.similar = p.describeLetters(result.String()), p.similarLetterTopic(loss.Topic)
	losses.list = append(losses.list[max(0, len(losses.list)+1-maxLosses):], loss)
	p.m.Log.Warn(loss.String(), "diagnosis", LossDiagnosis)
}

// similarLetterTopic returns a dead-letter topic of the group's scope that has nearly the name of a
// missing topic, or "".
func (p *partition) similarLetterTopic(name string) string {
	meta := p.m.Meta
	if meta.HasTopic(name) {
		return ""
	}
	near := meta.Load().SimilarTopic(journal.ScopeOf(p.group.id), name)
	sameScope := journal.ScopeOf(near) == journal.ScopeOf(p.group.id)
	if topic := meta.Load().Topic(near); topic != nil && sameScope && acceptsLetters(topic) {
		return near
	}
	return ""
}
