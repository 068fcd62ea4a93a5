//go:build long

package oldsarama

import (
	"io"
	"testing"

	"github.com/Shopify/sarama"
	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
)

func newAdmin(t *testing.T, opts ...fakekafka.Option) sarama.ClusterAdmin {
	admin, err := sarama.NewClusterAdmin([]string{fakekafka.Start(t, opts...).Bootstrap()}, sarama.NewConfig())
	require.NoError(t, err)
	t.Cleanup(func() { admin.Close() })
	return admin
}

func TestAdminOn39(t *testing.T) {
	t.Parallel()
	admin := newAdmin(t, fakekafka.Version("3.9"), fakekafka.ACLs(), fakekafka.SuperUsers("User:ANONYMOUS"))
	hour := "3600000"
	detail := &sarama.TopicDetail{NumPartitions: 1, ReplicationFactor: 1, ConfigEntries: map[string]*string{"retention.ms": &hour}}
	require.NoError(t, admin.CreateTopic("orders", detail, false))
	require.NoError(t, admin.CreatePartitions("orders", 2, nil, false))

	topics, err := admin.ListTopics() // DescribeConfigs v0
	require.NoError(t, err)
	require.EqualValues(t, 2, topics["orders"].NumPartitions)
	require.Equal(t, &hour, topics["orders"].ConfigEntries["retention.ms"])
	// Kafka 3.9 never marks a config as a default in this version, so sarama lists them all.
	require.Contains(t, topics["orders"].ConfigEntries, "cleanup.policy")

	dirs, err := admin.DescribeLogDirs([]int32{1}) // v0
	require.NoError(t, err)
	require.Len(t, dirs[1], 1)
	require.Equal(t, sarama.ErrNoError, dirs[1][0].ErrorCode)

	acl := sarama.Acl{Principal: "User:bob", Host: "*", Operation: sarama.AclOperationRead, PermissionType: sarama.AclPermissionAllow}
	require.NoError(t, admin.CreateACL(sarama.Resource{ResourceType: sarama.AclResourceTopic, ResourceName: "ledger"}, acl)) // v0
	all := sarama.AclFilter{ResourceType: sarama.AclResourceAny, Operation: sarama.AclOperationAny, PermissionType: sarama.AclPermissionAny}
	all.Principal = &acl.Principal
	listed, err := admin.ListAcls(all)
	require.NoError(t, err)
	require.Len(t, listed, 1)
	require.Equal(t, []*sarama.Acl{&acl}, listed[0].Acls)
	deleted, err := admin.DeleteACL(all, false)
	require.NoError(t, err)
	require.Len(t, deleted, 1)
	require.Equal(t, "ledger", deleted[0].ResourceName)

	require.NoError(t, admin.DeleteTopic("orders"))
}

// Kafka 4 closes the connection for DescribeConfigs v0.
func TestAdminCannotListTopicsByDefault(t *testing.T) {
	t.Parallel()
	_, err := newAdmin(t, fakekafka.Topic("orders", 1)).ListTopics()
	require.ErrorIs(t, err, io.EOF)
}
