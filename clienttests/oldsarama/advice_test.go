//go:build long

package oldsarama

import (
	"testing"
	"time"

	current "github.com/IBM/sarama"
	"github.com/Shopify/sarama"
	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// TestCannotCommitByDefault shows the advice. The tests in the parent folder commit with a current
// sarama, which is the third remedy.
func TestAdviceOnCommits(t *testing.T) {
	t.Parallel()
	start := func(t *testing.T, release string, retention time.Duration) *fakekafka.Cluster {
		t.Parallel()
		k := fakekafka.Start(t, fakekafka.Version(release), fakekafka.Topic("orders", 1), fakekafka.WaitLimit(time.Minute))
		k.Topic("orders").Produce(fakekafka.V("a"))
		config := sarama.NewConfig()
		config.Version = sarama.V2_1_0_0 // it has no effect on the version of a commit
		config.Consumer.Offsets.Initial, config.Consumer.Offsets.Retention = sarama.OffsetOldest, retention
		startMember(t, k, config)
		return k
	}
	t.Run("Retention", func(t *testing.T) { start(t, "4.3", 24*time.Hour).Group("billing").AwaitLag(t, 0) })
	t.Run("Kafka 3", func(t *testing.T) { start(t, "3.9", 0).Group("billing").AwaitLag(t, 0) })
}

// Config.Version raises the version of DescribeConfigs, but that of DescribeLogDirs also needs the
// update. TestAdminOn39 follows the other remedy.
func TestAdviceOnAdminRequests(t *testing.T) {
	t.Parallel()
	k := fakekafka.Start(t, fakekafka.Topic("orders", 1))
	const advice = "update the client (sarama: to 1.41 or newer) and set its broker version to 2.1 or newer (sarama: Config.Version)"
	old := sarama.NewConfig()
	old.Version = sarama.V2_1_0_0
	oldAdmin, err := sarama.NewClusterAdmin(k.Addrs(), old)
	require.NoError(t, err)
	defer oldAdmin.Close()
	_, err = oldAdmin.ListTopics()
	require.NoError(t, err)
	_, err = oldAdmin.DescribeLogDirs([]int32{1})
	require.Error(t, err)
	requireDiagnosis(t, k, advice)

	updated := current.NewConfig()
	updated.Version = current.V2_1_0_0
	admin, err := current.NewClusterAdmin(k.Addrs(), updated)
	require.NoError(t, err)
	defer admin.Close()
	dirs, err := admin.DescribeLogDirs([]int32{1})
	require.NoError(t, err)
	require.Len(t, dirs[1], 1)
}
