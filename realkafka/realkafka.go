// Package realkafka runs a fakekafka test against a real Apache Kafka cluster:
//
//	k := fakekafka.Start(t, realkafka.FromEnv(), fakekafka.Topic("orders", 6))
//
// Seeding, record assertions, and checks of assignments, commits and lag then use that cluster. A
// call that needs the embedded broker, such as a fault rule, skips the test and gives the reason.
// Topics must not exist yet, and only topics that the test created are changed or deleted.
//
// This is a separate module because it depends on franz-go.
package realkafka

import (
	"os"
	"strings"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/core/backend"
)

// EnvBootstrap names the environment variable with the cluster's comma-separated addresses.
const EnvBootstrap = "FAKEKAFKA_BOOTSTRAP"

// FromEnv selects the cluster in FAKEKAFKA_BOOTSTRAP. If the variable is empty, the test uses the
// embedded broker. opts configure the client that seeds and inspects, for example with TLS or SASL.
//
//go:noinline
func FromEnv(opts ...kgo.Opt) fakekafka.Option {
	var connector backend.Connector
	if seeds := strings.Fields(strings.ReplaceAll(os.Getenv(EnvBootstrap), ",", " ")); len(seeds) > 0 {
		connector = func() (backend.Backend, error) { return connect(seeds, opts) }
	}
	return core.Set(func(o *core.Options) { o.Connect = connector })
}
