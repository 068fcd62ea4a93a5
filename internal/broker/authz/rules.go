package authz

import (
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/internal/security/acl"
)

// rules lists the checks of each API in Kafka's order. An empty rule allows every client. A request
// for an API without a rule closes its connection.
var rules = map[wire.Key][]step{
	wire.ApiVersions:               {},
	wire.SASLHandshake:             {},
	wire.SASLAuthenticate:          {},
	wire.GetTelemetrySubscriptions: {},
	wire.PushTelemetry:             {},

	// Records.
	wire.Produce:              {closeIfUnacknowledged, transactionalProduce, produce},
	wire.Fetch:                {fetch},
	wire.ListOffsets:          {eachTopic(acl.Describe)},
	wire.OffsetForLeaderEpoch: {eachTopic(acl.Describe, cluster(acl.ClusterAction))},
	wire.DeleteRecords:        {eachTopic(acl.Delete)},
	wire.DescribeProducers:    {eachTopic(acl.Read)},

	// Topics and configs.
	wire.Metadata:                {metadataTopics, after(limitMetadata)},
	wire.DescribeTopicPartitions: {describeTopicPartitions, after(limitTopicPartitions)},
	wire.CreateTopics:            {eachTopic(acl.Create, cluster(acl.Create)), after(hideCreatedConfigs)},
	wire.DeleteTopics:            {after(nameUndeletedTopics), deleteTopics},
	wire.CreatePartitions:        {eachTopic(acl.Alter)},
	wire.DescribeConfigs:         {eachConfig(acl.DescribeConfigs)},
	wire.AlterConfigs:            {eachConfig(acl.AlterConfigs)},
	wire.IncrementalAlterConfigs: {eachConfig(acl.AlterConfigs)},
	wire.ListConfigResources:     {onCluster(acl.DescribeConfigs)},

	// Groups.
	wire.FindCoordinator:        {findCoordinator},
	wire.JoinGroup:              {onGroup(acl.Read), limitRegexes},
	wire.SyncGroup:              {onGroup(acl.Read)},
	wire.Heartbeat:              {onGroup(acl.Read)},
	wire.LeaveGroup:             {onGroup(acl.Read)},
	wire.ConsumerGroupHeartbeat: {onGroup(acl.Read), allTopics(acl.Describe, subscribedTopics), limitRegexes},
	wire.OffsetCommit:           {onGroup(acl.Read), eachTopic(acl.Read)},
	wire.OffsetFetch:            {offsetFetchGroups, eachTopic(acl.Describe), after(hideOffsets)},
	wire.OffsetDelete:           {onGroup(acl.Delete), eachTopic(acl.Read)},
	wire.DescribeGroups:         {eachGroup(acl.Describe), after(limitClassicGroups)},
	wire.ConsumerGroupDescribe:  {eachGroup(acl.Describe), after(limitConsumerGroups)},
	wire.DeleteGroups:           {eachGroup(acl.Delete)},
	wire.ListGroups:             {after(hideGroups)},

	// Share groups and streams groups.
	wire.ShareGroupHeartbeat:       {onGroup(acl.Read), allTopics(acl.Describe, shareTopics)},
	wire.ShareGroupDescribe:        {eachGroup(acl.Describe), after(limitShareGroups)},
	wire.ShareFetch:                {onGroup(acl.Read), shareSession},
	wire.ShareAcknowledge:          {onGroup(acl.Read), shareSession},
	wire.DescribeShareGroupOffsets: {eachGroup(acl.Describe), eachTopic(acl.Describe), after(hideShareOffsets)},
	wire.AlterShareGroupOffsets:    {onGroup(acl.Read), after(identifyDeniedTopics), eachTopic(acl.Read)},
	wire.DeleteShareGroupOffsets:   {onGroup(acl.Delete), eachTopic(acl.Read)},
	wire.StreamsGroupHeartbeat:     {onGroup(acl.Read), allTopics(acl.Describe, protocol.TopologyTopics), createInternalTopics},
	wire.StreamsGroupDescribe:      {eachGroup(acl.Describe), after(limitStreamsGroups)},

	// Transactions.
	wire.InitProducerID:       {initProducerID},
	wire.AddPartitionsToTxn:   {addPartitionsToTxn},
	wire.AddOffsetsToTxn:      {onTransaction, onGroup(acl.Read)},
	wire.TxnOffsetCommit:      {onTransaction, onGroup(acl.Read), eachTopic(acl.Read)},
	wire.EndTxn:               {onTransaction},
	wire.WriteTxnMarkers:      {onCluster(acl.Alter, cluster(acl.ClusterAction))},
	wire.DescribeTransactions: {after(limitTransactions)},
	wire.ListTransactions:     {after(hideTransactions)},

	// The cluster.
	wire.DescribeCluster:             {after(limitCluster)},
	wire.DescribeLogDirs:             {onCluster(acl.Describe)},
	wire.DescribeQuorum:              {onCluster(acl.Describe)},
	wire.ListPartitionReassignments:  {onCluster(acl.Describe)},
	wire.AlterPartitionReassignments: {onCluster(acl.Alter)},
	wire.AlterReplicaLogDirs:         {onCluster(acl.Alter)},
	wire.ElectLeaders:                {onCluster(acl.Alter)},
	wire.UpdateFeatures:              {onCluster(acl.Alter)},
	wire.UnregisterBroker:            {onCluster(acl.Alter)},
	wire.AddRaftVoter:                {onCluster(acl.Alter)},
	wire.RemoveRaftVoter:             {onCluster(acl.Alter)},
	wire.DescribeClientQuotas:        {onCluster(acl.DescribeConfigs)},
	wire.AlterClientQuotas:           {onCluster(acl.AlterConfigs)},

	// ACLs and credentials. The handlers check that a token's owner or renewer changes it.
	wire.DescribeACLs:                 {onCluster(acl.Describe)},
	wire.CreateACLs:                   {onCluster(acl.Alter)},
	wire.DeleteACLs:                   {onCluster(acl.Alter)},
	wire.DescribeUserSCRAMCredentials: {onCluster(acl.Describe)},
	wire.AlterUserSCRAMCredentials:    {onCluster(acl.Alter)},
	wire.CreateDelegationToken:        {createToken},
	wire.DescribeDelegationToken:      {after(hideTokens)},
	wire.RenewDelegationToken:         {},
	wire.ExpireDelegationToken:        {},
}
