package report

import (
	"fmt"
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/servicetest/internal/verdict"
)

// This file explains why an input is not committed.

// Activity is what the latest requests of the instances have shown.
type Activity struct {
	Now          time.Time
	MaxWait      time.Duration // of a fetch
	Positions    map[Reader]Position
	LastFetches  map[string]time.Time   // of any topic, by instance
	OtherCommits map[string]OtherCommit // by topic
}

// A Reader is an instance that fetches one partition of the input.
type Reader struct {
	Client    string
	Partition int32
}

// A Position describes the latest fetch of a Reader. A fetch session omits a partition in which
// nothing has changed, so an old Position says nothing unless records are waiting.
type Position struct {
	At     time.Time
	Offset int64     // from which it has asked
	Code   wire.Code // of the response
}

// An OtherCommit is the group's latest request to commit a topic that is not the input.
type OtherCommit struct {
	At     time.Time
	By     string
	IsRead bool // the service fetches that topic
}

// explainUncommitted sets the cause of an unfinished input that is not committed, if there is
// evidence of one.
func (e *Evidence) explainUncommitted(p *Problem, f verdict.Finding) {
	at, blocker := f.Input.Place(), f.Unfinished.Blocker
	switch undoing, text := e.undoing(at); {
	case blocker != nil && e.hasOwnerFetched(blocker.Place()):
		e.leadWithBlocker(p, blocker)
	case undoing != nil:
		p.guilty = undoing
		p.setCause(movedBack, text)
	case f.Kind == verdict.Uncommitted:
		p.setCause(otherTopic, e.commitsOtherTopic(at))
	default:
		p.setCause(noFetch, e.stoppedFetching(at))
	}
}

func (e *Evidence) leadWithBlocker(p *Problem, in *verdict.Input) {
	what := "filtered or invalid input"
	if in.Optional {
		what = "input, which the service may skip"
	}
	p.Facts = slices.Insert(p.Facts, 0, "meanwhile, "+p.Headline)
	p.Headline = fmt.Sprintf("%s blocks its partition; %s", e.name(in), e.whereabouts(in.Place()))
	p.Input, p.Instance = e.name(in), e.Owners[in.Record.Partition]
	p.setCause(blocked, fmt.Sprintf("no result or commit of %s-%d has followed this %s: %s", e.Contract.In, in.Record.Partition, what, in.Record))
}

// whereabouts says what the instances have done with an input that is not committed.
func (e *Evidence) whereabouts(at verdict.Place) string {
	switch owner := e.Owners[at.Partition]; {
	case owner == "":
		return "no instance owns its partition"
	case e.hasOwnerFetched(at):
		return "it was fetched, and " + instance(owner) + " owns its partition"
	default:
		return instance(owner) + " owns its partition, but has not fetched it"
	}
}

func (e *Evidence) hasOwnerFetched(at verdict.Place) bool {
	return e.lastFetch(func(f Fetch) bool { return f.has(at) && f.By == e.Owners[at.Partition] }) != nil
}

// commitsOtherTopic describes a commit that has probably taken the place of an input's, or returns "".
func (e *Evidence) commitsOtherTopic(at verdict.Place) string {
	fetch := slices.IndexFunc(e.Fetches, func(f Fetch) bool { return f.has(at) })
	hasCommittedInput := e.firstCommit(func(commit) bool { return true }) != nil
	for _, topic := range sorted.Keys(e.OtherCommits) {
		c := e.OtherCommits[topic]
		text := fmt.Sprintf("%s commits offsets of the topic %.250q", instance(c.By), topic)
		switch {
		case !c.IsRead && fetch >= 0 && !c.At.Before(e.Fetches[fetch].At):
			return fmt.Sprintf("%s, which it does not read; the commit of an input must name the topic %q", text, e.Contract.In)
		case !hasCommittedInput:
			return fmt.Sprintf("%s, and has committed none of %q", text, e.Contract.In)
		}
	}
	return ""
}

// stoppedFetching says why the owner of an unfinished input gets no more records of its partition, or
// returns "".
func (e *Evidence) stoppedFetching(at verdict.Place) string {
	owner, partition := e.Owners[at.Partition], fmt.Sprintf("%s-%d", e.Contract.In, at.Partition)
	position, hasAsked := e.Positions[Reader{owner, at.Partition}]
	isFetched, fetchesOthers := e.hasOwnerFetched(at), e.isRecent(e.LastFetches[owner])
	others := ", and sends no other fetches"
	if fetchesOthers {
		others = ", but still sends other fetches"
	}
	switch {
	case owner == "":
		return ""
	case !isFetched && !hasAsked:
		return fmt.Sprintf("%s has never fetched %s%s", instance(owner), partition, others)
	case !isFetched && position.Offset > at.Offset:
		return fmt.Sprintf("%s fetches %s from offset %d, which is past the input", instance(owner), partition, position.Offset)
	case e.isRecent(position.At):
		return ""
	case isFetched && !fetchesOthers:
		return fmt.Sprintf("%s has sent no fetch since %s; it may be blocked, or have stopped polling", instance(owner), e.timeOf(e.LastFetches[owner]))
	case isFetched && e.InputAt(verdict.Place{Partition: at.Partition, Offset: position.Offset}) == nil:
		return "" // the partition may be idle in a fetch session
	}
	text := fmt.Sprintf("%s has stopped fetching %s%s; its last fetch of that partition was at %s, from offset %d",
		instance(owner), partition, others, e.timeOf(position.At), position.Offset)
	if position.Code != wire.None {
		text += ", and failed with " + position.Code.String()
	}
	return text
}

// isRecent reports whether the fetch that follows one may still be on its way.
func (e *Evidence) isRecent(fetch time.Time) bool {
	const backoff = 2 * time.Second
	return e.Now.Sub(fetch) < e.MaxWait+backoff
}
