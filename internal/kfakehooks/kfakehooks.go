// Package kfakehooks gives clients/kgotest/kfake the behavior of kfake that Kafka lacks, and that
// therefore has no public API. Released modules import this package, so it must stay compatible.
package kfakehooks

import (
	"fmt"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/broker/fault"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/kafka/release"
	"github.com/fakekafka/fakekafka/internal/security/authn"
)

// Account is [fakekafka.User] for one mechanism: PLAIN, SCRAM-SHA-256 or SCRAM-SHA-512.
func Account(mechanism, user, password string) fakekafka.Option {
	return core.Option(func(o *core.Options) error {
		// A cluster with optional logins may have a user whom no client needs.
		if err := authn.CheckUser(user, password); err != nil && !o.Broker.Security.OptionalSASL {
			return fmt.Errorf("user %q: %w", user, err)
		}
		o.Broker.Security.Accounts = append(o.Broker.Security.Accounts, authn.Account{Mechanism: mechanism, User: user, Password: password})
		return nil
	})
}

// OptionalSASL lets clients log in without requiring it. Give it before any [Account].
func OptionalSASL() fakekafka.Option {
	return core.Set(func(o *core.Options) { o.Broker.Security.OptionalSASL = true })
}

// ImmediateCoordinators lets a coordinator serve requests that no FindCoordinator has preceded.
func ImmediateCoordinators() fakekafka.Option {
	return core.Set(func(o *core.Options) { o.Broker.ImmediateCoordinators = true })
}

// LegacyVersions adds the request versions that Kafka 4.0 removed, except the old message formats.
func LegacyVersions() fakekafka.Option {
	return core.Set(func(o *core.Options) { o.Broker.Release = o.Broker.Release.WithLegacy() })
}

// FittingRelease selects the newest release if the [fakekafka.MaxVersion] options before it allow a
// request version that the default release lacks. Give it before [LegacyVersions].
func FittingRelease() fakekafka.Option {
	return core.Set(func(o *core.Options) { o.Broker.Release = release.Fitting(o.Broker.MaxVersions) })
}

// Retention returns the limits of time and size that apply to a topic. A negative value means none.
func Retention(k *fakekafka.Cluster, topic string) (ms, bytes int64) {
	r := core.Of(k).Retention(topic)
	return r.Ms, r.Bytes
}

// TailStart returns the offset from which a partition's batches have at most this size together.
func TailStart(k *fakekafka.Cluster, topic string, partition int32, bytes int64) (int64, error) {
	return core.Of(k).Embedded().Meta.TailStart(topic, partition, bytes)
}

// AsFault makes a rule without an action select requests as a fault of kfake does. The rule also
// meets the earlier calls with these IDs, which must not have passed their rules yet, and each fetch
// that is waiting.
func AsFault(rule *fakekafka.FaultRule, earlier []uint64) *fakekafka.FaultRule {
	core.RuleOf(rule).Kfake = &fault.KfakeTraits{Earlier: earlier}
	return rule
}

// OnWake makes a rule without an action meet every fetch at the end of a wait, and no other request.
// Its When must not block.
func OnWake(rule *fakekafka.FaultRule) *fakekafka.FaultRule {
	core.RuleOf(rule).Kfake = &fault.KfakeTraits{OnWake: true}
	return rule
}

// LatestCallID returns the highest [fakekafka.Call.ID] so far. Later requests get higher ones.
func LatestCallID() uint64 { return fault.LatestCallID() }
