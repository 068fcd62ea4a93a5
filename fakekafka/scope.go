package fakekafka

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/fakekafka/fakekafka/internal/broker/fault"
	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/core/backend"
)

// Scope returns one test's view of a shared cluster, such as one from [New] in TestMain. The scope
// has its own topic and group names (see [Cluster.Name]), processes, fault rules, pauses, request
// log, fetch sessions and failures, so parallel tests do not affect each other. The end of the test
// removes its rules, scripted members, topics, empty groups and the ACLs on its names; Close on a
// scope does nothing. The clock, the brokers, users and certificates remain shared.
//
// The options [Topic], [Partitioner], [WaitLimit], [RestartOnError] and [NoProcessErrors] are allowed.
// See docs/shared-clusters.md.
func (k *Cluster) Scope(tb testing.TB, opts ...Option) *Cluster {
	tb.Helper()
	own, err := core.Collect(opts)
	if err != nil {
		tb.Fatal(err)
	}
	if own.OtherThan("Topics") != "" || own.Connect != nil {
		tb.Fatal("fakekafka: Scope accepts only the options Topic, Partitioner, WaitLimit, RestartOnError and NoProcessErrors; pass the others to New or Start")
	}
	if err := k.core.Backend.CheckOpen(); err != nil {
		tb.Fatalf("fakekafka: Scope: %v", err)
	}
	o := *k.core.Options
	o.Broker.Topics = nil
	for _, opt := range opts {
		_ = core.Apply(opt, &o) // Collect has accepted it
	}
	number := k.scopes.Add(1)
	if k.IsReal() {
		number = rand.Int64N(1e12) // other processes may use the cluster too
	}
	s := newCluster(&core.Cluster{
		Backend: k.core.Backend, Options: &o, Parent: k.core, OnClose: k.core.OnClose,
		Prefix: fmt.Sprintf("%sscope%d-", k.core.Prefix, number),
	}, tb, k.skipped)
	s.parent = k
	if !k.IsReal() {
		s.scopeStart = k.Now()
		s.scope = &fault.Scope{Prefix: s.core.Prefix, Report: func(text string, stack []byte) {
			s.errorf("fakekafka: the test's own code: %s\n%s", text, stack)
		}}
		k.embedded().Faults.BeginScope()
		s.releaseAtEnd()
		s.releaseBeforeDeadline()
	}
	concurrent.Append(&k.openScopes, s)
	tb.Cleanup(s.endScope)
	for _, topic := range o.Broker.Topics {
		topic.Name = s.Name(topic.Name)
		if err := s.core.Backend.CreateTopicNow(topic); err != nil {
			tb.Fatalf("fakekafka: Scope: %v", err)
		}
	}
	return s
}

func (k *Cluster) endScope() {
	k.tb.Helper()
	defer k.ended.Store(true)
	concurrent.Remove(&k.parent.openScopes, k)
	if !k.IsReal() {
		k.finishRelease()
		k.reportEnd(k.embedded().Faults.EndScope(k.scope))
		for _, m := range concurrent.Values(&k.members) {
			done, cancel := m.requestTimeout()
			_, _ = m.s.Leave(done, false) // it may have left already
			cancel()
		}
	}
	if k.core.Backend.CheckOpen() != nil {
		return
	}
	if search := k.core.Options.Search; search != nil {
		search.ScopeEnding(k.core.Prefix)
	}
	if err := errors.Join(k.core.Backend.Err(), k.core.Backend.DeleteTopics(k.core.Prefix), k.deleteGroupsAndACLs()); err != nil {
		k.errorf("fakekafka: ending the scope: %v", err)
	}
}

// deleteGroupsAndACLs keeps a shared cluster from growing, and slowing down, with every scope.
func (k *Cluster) deleteGroupsAndACLs() error {
	b, embedded := k.core.Backend.(backend.Embedded)
	if !embedded {
		return nil
	}
	for _, g := range k.Groups() {
		b.DeleteEmptyGroup(g.ID())
	}
	own := slices.DeleteFunc(k.ACLs(), func(a ACL) bool { return !k.owns(a.Resource.Name) })
	if len(own) == 0 {
		return nil
	}
	return b.Authorizer.Delete(internalACLs(own))
}
