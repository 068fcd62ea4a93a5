package consumer_test

import (
	"bytes"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/assignors"
	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/groups/internal/grouptest"
	"github.com/fakekafka/fakekafka/internal/kafka/errcode"
	"github.com/fakekafka/fakekafka/internal/kafka/records"
)

// A regular expression is resolved with the permissions of the principal whose heartbeat triggers
// the resolution, even if another member subscribed to it. ConsumerGroupDescribe rejects a
// principal that may not describe one of the assigned topics.
func TestUnauthorizedTopicsAreHidden(t *testing.T) {
	t.Parallel()
	meta := grouptest.NoTopics().With("open", 1).With("secret", 1)
	cfg := groups.DefaultConfig()
	cfg.Assignors = []assignors.ServerAssignor{assignors.NewUniform()}
	d := driverWithoutShortcuts(t, cfg, groups.Deps{Metadata: meta, MayDescribe: func(principal, topic string) bool {
		return principal == "User:root" || topic != "secret"
	}})
	describe := func(principal string) kmsg.ConsumerGroupDescribeResponseGroup {
		req := kmsg.NewPtrConsumerGroupDescribeRequest()
		req.Version, req.Groups, req.IncludeAuthorizedOperations = 1, []string{"g"}, true
		d.Client.Principal = principal
		return d.Call(req).(*kmsg.ConsumerGroupDescribeResponse).Groups[0]
	}

	rejoin(t, d, "User:joe", "m1", []string{"secret2"}, ".*")
	require.Equal(t, []string{"open"}, storedMatches(t, d, ".*"))
	require.Zero(t, describe("User:joe").ErrorCode)

	d.Now = d.Now.Add(time.Hour / 2) // longer than the regex refresh interval
	rejoin(t, d, "User:root", "m2", []string{"open"}, "")
	require.Equal(t, []string{"open", "secret"}, storedMatches(t, d, ".*"))
	require.Zero(t, describe("User:joe").ErrorCode, "the secret topic is not assigned yet")
	rejoin(t, d, "User:root", "m1", nil, ".*")
	require.Zero(t, describe("User:root").ErrorCode)
	rejected := describe("User:joe")
	require.Equal(t, errcode.TopicAuthorizationFailed, rejected.ErrorCode)
	require.Equal(t, "The group has described topic(s) that the client is not authorized to describe.", *rejected.ErrorMessage)
	require.Empty(t, rejected.Members)
	require.Equal(t, kmsg.NewConsumerGroupDescribeResponseGroup().AuthorizedOperations, rejected.AuthorizedOperations)

	rejoin(t, d, "User:joe", "m2", []string{"open", "secret"}, "")
	d.Now = d.Now.Add(time.Hour / 2)
	rejoin(t, d, "User:joe", "m1", nil, ".*")
	require.Equal(t, []string{"open"}, storedMatches(t, d, ".*"))
}

// storedMatches returns the topics that the last request has stored as the matches of a regular
// expression.
func storedMatches(t *testing.T, d *grouptest.Driver, regex string) (topics []string) {
	t.Helper()
	for _, r := range d.Records {
		if bytes.Equal(r.Key, records.ConsumerKey(records.TypeConsumerRegex, "g", regex)) {
			v, err := records.DecodeConsumerRegex(r.Value)
			require.NoError(t, err)
			topics = v.Topics
		}
	}
	return topics
}
