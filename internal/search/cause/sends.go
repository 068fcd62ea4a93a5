package cause

import (
	"slices"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/search/schedule"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// This file explains a loss by what the Produce requests alone show.

// withAcks names the setting of a producer that cannot learn the outcome of its lost sends.
func (l lostOutput) withAcks(found Cause) Cause {
	unconfirmed := filter(l.attempts, func(e *effect) bool { return e.noAcks && !e.applied })
	waitsInVain := found.Remedy == AwaitSend && slices.ContainsFunc(l.clean.sends(l.topic), func(e *effect) bool { return e.noAcks })
	switch {
	case len(unconfirmed) == 0 && !waitsInVain:
		return found
	case found.Kind == Unknown && l.culprit() != nil: // the evidence points elsewhere
		return found
	case found.Kind == Unknown:
		return newCause(IgnoredError, RequireAcks, "%s produced to %s with acks=0, so it could not know that %s not stored",
			l.who(unconfirmed[0].by), l.topic, were(len(l.lost)))
	}
	found.Text += ", and it produces with acks=0"
	if slices.Contains([]Remedy{"", AwaitSend, HandleFailedSend}, found.Remedy) {
		found.Remedy = RequireAcks
	}
	return found
}

// withoutCommits explains the loss of a consumer whose position no commit has shown. Its restart has
// proved that it does not return to the records.
func (l lostOutput) withoutCommits() Cause {
	consumes := slices.ContainsFunc(l.visits, func(v schedule.Visit) bool { return v.API == fakekafka.Fetch })
	if len(l.attempts) == 0 || len(l.clean.commits) > 0 || !consumes {
		return Cause{}
	}
	last := l.attempts[len(l.attempts)-1]
	switch by := l.run.incarnations[last.by]; {
	case by.replaced == never || last.applied:
	case !by.crashed && last.code != 0:
		return newCause(IgnoredError, HandleFailedSend, "%s did not send %s again after its Produce to %s %s, not even after a restart",
			l.who(last.by), textfmt.Count(len(l.lost), "record"), l.topic, last.failure())
	case by.crashed && last.code == 0:
		return newCause(EarlyCommit, "", "%s crashed while %s not yet written to %s, and did not repeat that Produce after its restart",
			l.who(last.by), were(len(l.lost)), l.topic)
	}
	return Cause{}
}
