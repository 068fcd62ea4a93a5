package broker

import (
	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/internal/broker/quota"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/wire"
)

// adminDeps lists what a Handler needs.
type adminDeps struct {
	eventloop.Env
	Meta    *metadata.Store
	Journal *journal.Journal
	Quotas  *quota.Manager

	// Served reports whether ApiVersions should advertise an API.
	Served func(wire.Key) bool
	// OnMetadata is called for each valid Metadata request.
	OnMetadata func(*transport.Request)
}

// adminHandler serves the APIs that describe and alter topics, configs and the cluster.
type adminHandler struct {
	adminDeps
	telemetry telemetry
}

// newAdminHandler returns a handler.
func newAdminHandler(d adminDeps) *adminHandler { return &adminHandler{adminDeps: d} }

// adminRoutes lists the APIs that this package serves.
var adminRoutes = transport.Routes[*adminHandler]{
	wire.Metadata:                    (*adminHandler).metadata,
	wire.ApiVersions:                 (*adminHandler).apiVersions,
	wire.CreateTopics:                (*adminHandler).createTopics,
	wire.DeleteTopics:                (*adminHandler).deleteTopics,
	wire.DescribeConfigs:             (*adminHandler).describeConfigs,
	wire.AlterConfigs:                (*adminHandler).alterConfigs,
	wire.AlterReplicaLogDirs:         (*adminHandler).alterReplicaLogDirs,
	wire.DescribeLogDirs:             (*adminHandler).describeLogDirs,
	wire.CreatePartitions:            (*adminHandler).createPartitions,
	wire.ElectLeaders:                (*adminHandler).electLeaders,
	wire.IncrementalAlterConfigs:     (*adminHandler).incrementalAlterConfigs,
	wire.AlterPartitionReassignments: (*adminHandler).alterPartitionReassignments,
	wire.ListPartitionReassignments:  (*adminHandler).listPartitionReassignments,
	wire.DescribeQuorum:              (*adminHandler).describeQuorum,
	wire.UpdateFeatures:              (*adminHandler).updateFeatures,
	wire.DescribeCluster:             (*adminHandler).describeCluster,
	wire.UnregisterBroker:            (*adminHandler).unregisterBroker,
	wire.GetTelemetrySubscriptions:   (*adminHandler).getTelemetrySubscriptions,
	wire.PushTelemetry:               (*adminHandler).pushTelemetry,
	wire.ListConfigResources:         (*adminHandler).listConfigResources,
	wire.DescribeTopicPartitions:     (*adminHandler).describeTopicPartitions,
	wire.AddRaftVoter:                (*adminHandler).addRaftVoter,
	wire.RemoveRaftVoter:             (*adminHandler).removeRaftVoter,
}
