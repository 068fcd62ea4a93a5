package broker_test

import (
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker"
	"github.com/fakekafka/fakekafka/internal/broker/admin"
	"github.com/fakekafka/fakekafka/internal/broker/brokertest"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// Apache Kafka's command-line tools print these messages. They were observed on Apache Kafka 4.3.1.
func TestErrorMessagesPrintedByKafkaTools(t *testing.T) {
	t.Parallel()
	cl := brokertest.Dial(t, brokertest.Start(t, broker.Options{}))
	check := func(code wire.Code, text string, gotCode int16, gotText *string) {
		t.Helper()
		require.EqualValues(t, code, gotCode)
		require.NotNil(t, gotText)
		require.Equal(t, text, *gotText)
	}

	create := brokertest.CreateTopicsRequest(brokertest.NewTopic("..", 1, 1))
	created := cl.Do(create).(*kmsg.CreateTopicsResponse).Topics[0]
	check(wire.InvalidTopicException, "Topic name is invalid: '..' is not allowed", created.ErrorCode, created.ErrorMessage)

	quota := kmsg.NewPtrAlterClientQuotasRequest()
	quota.Version = 1
	quota.Entries = []kmsg.AlterClientQuotasRequestEntry{{
		Entity: []kmsg.AlterClientQuotasRequestEntryEntity{{Type: "client-id", Name: kmsg.StringPtr("a")}},
		Ops:    []kmsg.AlterClientQuotasRequestEntryOp{{Key: "producer_byte_rate", Value: 1.5}},
	}}
	altered := cl.Do(quota).(*kmsg.AlterClientQuotasResponse).Entries[0]
	check(wire.InvalidRequest, "producer_byte_rate cannot be a fractional value.", altered.ErrorCode, altered.ErrorMessage)

	feature := func(name string, level int16) *kmsg.UpdateFeaturesResponse {
		req := kmsg.NewPtrUpdateFeaturesRequest()
		req.Version = 2
		u := kmsg.NewUpdateFeaturesRequestFeatureUpdate()
		u.Feature, u.MaxVersionLevel, u.UpgradeType = name, level, admin.FeatureUpgrade
		req.FeatureUpdates = append(req.FeatureUpdates, u)
		return cl.Do(req).(*kmsg.UpdateFeaturesResponse)
	}
	const failed = "The update failed for all features since the following feature had an error: "
	updated := feature("transaction.version", 3)
	check(wire.InvalidUpdateVersion, failed+"Invalid update version 3 for feature transaction.version. Local controller 1 only supports versions 0-2", updated.ErrorCode, updated.ErrorMessage)
	updated = feature("none", 1)
	check(wire.InvalidUpdateVersion, failed+"Invalid update version 1 for feature none. Local controller 1 does not support this feature.", updated.ErrorCode, updated.ErrorMessage)

	describe := kmsg.NewPtrDescribeACLsRequest()
	describe.Version = 3
	describe.ResourceType, describe.ResourcePatternType = kmsg.ACLResourceTypeAny, kmsg.ACLResourcePatternTypeAny
	describe.Operation, describe.PermissionType = kmsg.ACLOperationAny, kmsg.ACLPermissionTypeAny
	acls := cl.Do(describe).(*kmsg.DescribeACLsResponse)
	check(wire.SecurityDisabled, "No Authorizer is configured on the broker", acls.ErrorCode, acls.ErrorMessage)
}
