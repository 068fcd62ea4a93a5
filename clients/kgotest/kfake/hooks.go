package kfake

import (
	"fmt"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/broker/fault"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/kafka/release"
	"github.com/fakekafka/fakekafka/internal/security/authn"
)

// This file has the behavior of kfake that Kafka lacks, and that package fakekafka therefore omits.

// account is [fakekafka.User] for one mechanism: PLAIN, SCRAM-SHA-256 or SCRAM-SHA-512.
func account(mechanism, user, password string) fakekafka.Option {
	return core.Option(func(o *core.Options) error {
		// A cluster with optional logins may have a user whom no client needs.
		if err := authn.CheckUser(user, password); err != nil && !o.Broker.Security.OptionalSASL {
			return fmt.Errorf("user %q: %w", user, err)
		}
		o.Broker.Security.Accounts = append(o.Broker.Security.Accounts, authn.Account{Mechanism: mechanism, User: user, Password: password})
		return nil
	})
}

// optionalSASL lets clients log in without requiring it. Give it before any account.
func optionalSASL() fakekafka.Option {
	return core.Set(func(o *core.Options) { o.Broker.Security.OptionalSASL = true })
}

// immediateCoordinators lets a coordinator serve requests that no FindCoordinator has preceded.
func immediateCoordinators() fakekafka.Option {
	return core.Set(func(o *core.Options) { o.Broker.ImmediateCoordinators = true })
}

// legacyVersions adds the request versions that Kafka 4.0 removed, except the old message formats.
func legacyVersions() fakekafka.Option {
	return core.Set(func(o *core.Options) { o.Broker.Release = o.Broker.Release.WithLegacy() })
}

// fittingRelease selects the newest release if the [fakekafka.MaxVersion] options before it allow a
// request version that the default release lacks. Give it before legacyVersions.
func fittingRelease() fakekafka.Option {
	return core.Set(func(o *core.Options) { o.Broker.Release = release.Fitting(o.Broker.MaxVersions) })
}

// retention returns the limits of time and size that apply to a topic. A negative value means none.
func retention(k *fakekafka.Cluster, topic string) (ms, bytes int64) {
	r := core.Of(k).Retention(topic)
	return r.Ms, r.Bytes
}

// tailStart returns the offset from which a partition's batches have at most this size together.
func tailStart(k *fakekafka.Cluster, topic string, partition int32, bytes int64) (int64, error) {
	return core.Of(k).Embedded().Meta.TailStart(topic, partition, bytes)
}

// expire deletes a partition's records before an offset. Assertions count them, as after any retention.
func expire(k *fakekafka.Cluster, topic string, partition int32, before int64) error {
	return core.Of(k).Embedded().Meta.ExpireRecordsTo(topic, partition, before)
}

// asFault makes a rule without an action select requests as a fault of kfake does. The rule also
// meets the earlier calls with these IDs, which must not have passed their rules yet, and each fetch
// that is waiting.
func asFault(rule *fakekafka.FaultRule, earlier []uint64) *fakekafka.FaultRule {
	core.RuleOf(rule).Kfake = &fault.KfakeTraits{Earlier: earlier}
	return rule
}

// onWake makes a rule without an action meet every fetch at the end of a wait, and no other request.
// Its When must not block.
func onWake(rule *fakekafka.FaultRule) *fakekafka.FaultRule {
	core.RuleOf(rule).Kfake = &fault.KfakeTraits{OnWake: true}
	return rule
}
