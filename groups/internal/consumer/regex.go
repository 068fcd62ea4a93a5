package consumer

import (
	"slices"
	"strings"
	"time"

	"github.com/fakekafka/fakekafka/groups/internal/effects"
	"github.com/fakekafka/fakekafka/groups/internal/names"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/kafka/errcode"
	"github.com/fakekafka/fakekafka/internal/kafka/topicregex"
)

// This file resolves subscriptions by regular expression. Kafka does that in the background, so the
// result comes after the response to the request that brought the regex.

// resolvedRegex is the result of a regex's last resolution.
type resolvedRegex struct {
	topics  []string // sorted
	version int64    // the metadata version
	at      int64    // Unix milliseconds
}

// regexChange describes what a member's new regex means for the group.
type regexChange struct {
	changed         bool
	needsEpoch      bool   // the member's topics are known, so the group epoch increases now
	needsResolution bool   // the regex is new to the group
	dropped         string // the old regex, if no other member uses it
}

// checkRegexChange validates a member's change of regex before it is stored. As in Kafka, it checks
// the syntax only of a regex that is new to the group. g is nil if the group does not exist yet.
func checkRegexChange(g *Group, old, next string) (regexChange, *effects.Error) {
	if old == next {
		return regexChange{}, nil
	}
	c := regexChange{changed: true}
	if next != "" && (g == nil || g.regexUsers[next] == 0) {
		if err := topicregex.Check(next); err != nil {
			return c, effects.Errorf(errcode.InvalidRegularExpression,
				"SubscribedTopicRegex `%s` is not a valid regular expression: %s.", next, err)
		}
		c.needsResolution = true
	} else if next == "" || g.regexes[next] != nil {
		c.needsEpoch = true
	}
	if old != "" && g.regexUsers[old] == 1 { // even if it was never resolved
		c.dropped = old
	}
	return c, nil
}

// kafkaRegexPause is the minimum time between two resolutions for a group. It limits the load on the
// broker.
const kafkaRegexPause = 10 * time.Second

// resolutions summarizes a group's resolved regexes, to decide whether to resolve them again. Kafka
// uses the state from before a request. A regex that the request drops therefore still delays the
// one that it brings.
type resolutions struct {
	count   int
	at      int64 // Unix milliseconds of the latest resolution
	version int64 // its metadata version
}

func (g *Group) resolutions() resolutions {
	r := resolutions{count: len(g.regexes)}
	for _, resolved := range g.regexes {
		if resolved.at > r.at {
			r.at, r.version = resolved.at, resolved.version
		} else if resolved.at == r.at { // the result must not depend on the map's order
			r.version = max(r.version, resolved.version)
		}
	}
	return r
}

// maybeResolve schedules a resolution for the end of the turn, if one is due. It will match only
// the topics that the principal may describe.
func (g *Group) maybeResolve(before resolutions, principal string, newRegex bool) {
	if len(g.regexUsers) == 0 || g.isResolving() {
		return
	}
	g.principal = principal
	age := time.Duration(g.ctx.Now.UnixMilli()-before.at) * time.Millisecond
	if before.count > 0 && g.pausesResolution(age) {
		return
	}
	if newRegex || len(g.regexUsers) != before.count ||
		before.version < g.ctx.Metadata.LastCreated() || age > g.ctx.Config.ConsumerRegexRefresh {
		g.turn.resolving[g.id] = struct{}{}
	}
}

func (g *Group) isResolving() bool {
	_, ok := g.turn.resolving[g.id]
	return ok
}

// resolveRegexes matches all regexes of the group against all topics, and writes one batch. It does
// not run the assignor.
func (g *Group) resolveRegexes() {
	var topics []string
	for _, name := range g.ctx.Metadata.TopicNames() {
		if g.ctx.MayDescribe == nil || g.ctx.MayDescribe(g.principal, name) {
			topics = append(topics, name)
		}
	}
	tx := g.begin(g.id)
	var changes []string
	for _, regex := range sorted.Keys(g.regexUsers) {
		re, err := topicregex.Compile(regex)
		if err != nil {
			continue // requests are validated, so it comes from another broker's log
		}
		next := &resolvedRegex{version: g.ctx.Metadata.Version(), at: g.ctx.Now.UnixMilli()}
		for _, name := range topics {
			if re.MatchString(name) {
				next.topics = append(next.topics, name)
			}
		}
		sorted.Sort(next.topics)
		if old := g.regexes[regex]; old == nil && len(next.topics) > 0 || old != nil && !slices.Equal(old.topics, next.topics) {
			changes = append(changes, names.Shorten(regex)+" matches "+names.List(next.topics))
		}
		tx.putRegex(regex, next)
	}
	g.incrementEpochIfChanged(tx, len(changes) > 0, strings.Join(changes, ", "))
	_ = tx.CommitOwn() // after a failure, a later heartbeat schedules it again
}

// ResolveAfterSkip schedules the resolution that a heartbeat during skipped time would have caused,
// if a topic has been created or a regex added since the last one.
func (g *Group) ResolveAfterSkip() {
	if last := g.resolutions(); len(g.regexUsers) != last.count || last.version < g.ctx.Metadata.LastCreated() {
		last.at-- // a skip of exactly the pause ends it, even if no other time has passed
		g.maybeResolve(last, g.principal, false)
	}
}
