package clienttests

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
)

const kafkaGoSubscription = "a malformed subscription (kafka-go omits the last field of its version)"

// twoLibraries starts the first client, and the second once the first is stable.
func twoLibraries(t *testing.T, first, second string, opts ...fakekafka.Option) *fakekafka.Cluster {
	embeddedOnly(t)
	all := append(goMatrixClients(), librdkafkaMatrixClients()...)
	k := fakekafka.Start(t, append(opts, fakekafka.Topic("orders", 2))...)
	for i, name := range []string{first, second} {
		all[slices.IndexFunc(all, func(c matrixClient) bool { return c.name == name })].start(t, k, []string{"first", "second"}[i])
		if i == 0 {
			k.Group("billing").AwaitStable(t, 1)
		}
	}
	return k
}

// requireNamed requires that text appears in a diagnosis, and in the failure message of an
// assertion that cannot pass.
func requireNamed(t *testing.T, k *fakekafka.Cluster, text string) {
	t.Helper()
	hasText := func(d fakekafka.Diagnosis) bool { return strings.Contains(d.Message, text) }
	require.Eventually(t, func() bool { return slices.ContainsFunc(k.Diagnoses(), hasText) }, time.Minute, 20*time.Millisecond)
	assignment := fakekafka.Assignment{"first": {"orders": {0}}, "second": {"orders": {1}}}
	require.Contains(t, faketb.FatalMessage(t, func(tb testing.TB) { k.Group("billing").RequireAssignment(tb, assignment) }), text)
}

func TestKafkaGoInAMigrationIsDiagnosed(t *testing.T) {
	t.Parallel()
	for _, version := range []string{"4.3", "4.4"} { // their errors differ
		k := twoLibraries(t, "kafka-go", kip848Client, fakekafka.Version(version))
		requireNamed(t, k, "cannot migrate to KIP-848, because member first sends "+kafkaGoSubscription)
		k = twoLibraries(t, kip848Client, "kafka-go", fakekafka.Version(version))
		requireNamed(t, k, `client "second" cannot join group "billing", which uses KIP-848, because it sends `+kafkaGoSubscription)
	}
}

func TestKafkaGoIsNotBlamedIfItGetsPartitions(t *testing.T) {
	t.Parallel()
	k := twoLibraries(t, "franz-go range", "kafka-go")
	k.Group("billing").AwaitStable(t, 2)
	k.Group("billing").AwaitBalanced(t)
	require.Empty(t, k.Diagnoses())
}
