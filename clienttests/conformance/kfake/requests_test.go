//go:build long

package kfake

import (
	"encoding/json"
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	theirs "github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// request builds a request from JSON, in which $ID is the ID of the topic "t". Fields of the request
// itself keep kmsg's defaults, and those of its entries are zero.
func (c *cluster) request(key kmsg.Key, fields string) kmsg.Request {
	id, err := json.Marshal(c.topicID)
	c.must(err)
	req := key.Request()
	decoder := json.NewDecoder(strings.NewReader("{" + strings.ReplaceAll(fields, "$ID", string(id)) + "}"))
	decoder.DisallowUnknownFields()
	c.must(decoder.Decode(req))
	return req
}

const (
	partition0 = `"Topics":[{"Topic":"t","Partitions":[{"Partition":0}]}]`
	numbered0  = `"Topics":[{"Topic":"t","Partitions":[0]}]`
	member     = `"MemberID":"AAAAAAAAAAAAAAAAAAAAAQ"`
	join       = `"Group":"g","SessionTimeoutMillis":10000,"RebalanceTimeoutMillis":10000,"ProtocolType":"p","Protocols":[{"Name":"n"}]`
)

func TestFirstRequest(t *testing.T) {
	t.Parallel()
	for _, r := range []struct {
		key             kmsg.Key
		variant, fields string
	}{
		{kmsg.Produce, "", `"Version":9,"Acks":-1,` + partition0},
		{kmsg.Fetch, "", `"Version":11,"SessionEpoch":-1,` + partition0},
		{kmsg.Fetch, "NewerTag", `"Version":12,"SessionEpoch":-1,` + partition0},
		{kmsg.Fetch, "Session", `"Version":18,"SessionEpoch":0,"Topics":[{"TopicID":$ID,"Partitions":[{}]}]`},
		{kmsg.ListOffsets, "", `"Version":7,"Topics":[{"Topic":"t","Partitions":[{"Timestamp":-1}]}]`},
		{kmsg.ListOffsets, "ByTime", `"Version":7,"Topics":[{"Topic":"t","Partitions":[{"Timestamp":5}]}]`},
		{kmsg.ListOffsets, "V0", `"Version":0,"Topics":[{"Topic":"t","Partitions":[{"Timestamp":-1,"MaxNumOffsets":1}]}]`},
		{kmsg.Metadata, "", `"Version":12`},
		{kmsg.Metadata, "V0", `"Version":0,"Topics":[{"Topic":"t"}]`},
		{kmsg.Metadata, "Unknown", `"Version":12,"Topics":[{"Topic":"other"}]`},
		{kmsg.OffsetCommit, "", `"Version":8,"Group":"g","Generation":-1,` + partition0},
		{kmsg.OffsetFetch, "", `"Version":7,"Group":"g",` + numbered0},
		{kmsg.OffsetFetch, "Groups", `"Version":8,"Groups":[{"Group":"g",` + numbered0 + `}]`},
		{kmsg.FindCoordinator, "", `"Version":4,"CoordinatorKeys":["g"]`},
		{kmsg.JoinGroup, "", `"Version":5,` + join},
		{kmsg.JoinGroup, "V3", `"Version":3,` + join},
		{kmsg.Heartbeat, "", `"Version":4,"Group":"g",` + member},
		{kmsg.LeaveGroup, "", `"Version":4,"Group":"g","Members":[{` + member + `}]`},
		{kmsg.SyncGroup, "", `"Version":4,"Group":"g",` + member},
		{kmsg.DescribeGroups, "", `"Version":5,"Groups":["g"]`},
		{kmsg.DescribeGroups, "V6", `"Version":6,"Groups":["g"]`},
		{kmsg.ListGroups, "", `"Version":5`},
		{kmsg.SASLHandshake, "", `"Version":1,"Mechanism":"PLAIN"`},
		{kmsg.SASLHandshake, "Unknown", `"Version":1,"Mechanism":"OTHER"`},
		{kmsg.ApiVersions, "", `"Version":3,"ClientSoftwareName":"a","ClientSoftwareVersion":"1"`},
		{kmsg.CreateTopics, "", `"Version":7,"Topics":[{"Topic":"new","NumPartitions":-1,"ReplicationFactor":-1}]`},
		{kmsg.CreateTopics, "NoTimeout", `"Version":7,"TimeoutMillis":0,"Topics":[{"Topic":"new","NumPartitions":1,"ReplicationFactor":1}]`},
		{kmsg.DeleteTopics, "", `"Version":6,"Topics":[{"Topic":"t"}]`},
		{kmsg.DeleteRecords, "", `"Version":2,` + partition0},
		{kmsg.InitProducerID, "", `"Version":4`},
		{kmsg.InitProducerID, "Transactional", `"Version":4,"TransactionalID":"x","TransactionTimeoutMillis":10000`},
		{kmsg.OffsetForLeaderEpoch, "", `"Version":4,` + partition0},
		{kmsg.AddPartitionsToTxn, "", `"Version":3,"TransactionalID":"x",` + numbered0},
		{kmsg.AddOffsetsToTxn, "", `"Version":3,"TransactionalID":"x","Group":"g"`},
		{kmsg.EndTxn, "", `"Version":3,"TransactionalID":"x"`},
		{kmsg.TxnOffsetCommit, "", `"Version":3,"TransactionalID":"x","Group":"g",` + partition0},
		{kmsg.DescribeACLs, "", `"Version":3,"ResourceType":"ANY","ResourcePatternType":"ANY","Operation":"ANY","PermissionType":"ANY"`},
		{kmsg.DescribeConfigs, "", `"Version":4,"Resources":[{"ResourceType":"TOPIC","ResourceName":"t"}]`},
		{kmsg.DescribeLogDirs, "", `"Version":3`},
		{kmsg.SASLAuthenticate, "", `"Version":2`},
		{kmsg.CreatePartitions, "", `"Version":3,"Topics":[{"Topic":"t","Count":2}]`},
		{kmsg.DeleteGroups, "", `"Version":2,"Groups":["g"]`},
		{kmsg.ElectLeaders, "", `"Version":2,` + numbered0},
		{kmsg.AlterPartitionAssignments, "", `"Topics":[{"Topic":"t","Partitions":[{"Replicas":[0]}]}]`},
		{kmsg.ListPartitionReassignments, "", ``},
		{kmsg.OffsetDelete, "", `"Group":"g",` + partition0},
		{kmsg.DescribeClientQuotas, "", `"Version":1`},
		{kmsg.DescribeUserSCRAMCredentials, "", ``},
		{kmsg.DescribeCluster, "", `"Version":1`},
		{kmsg.DescribeProducers, "", numbered0},
		{kmsg.DescribeTransactions, "", `"TransactionalIDs":["x"]`},
		{kmsg.ListTransactions, "", ``},
		{kmsg.ConsumerGroupHeartbeat, "", `"Version":1,"Group":"g","RebalanceTimeoutMillis":10000,"SubscribedTopicNames":["t"],"Topics":[],` + member},
		{kmsg.ConsumerGroupDescribe, "", `"Groups":["g"]`},
		{kmsg.GetTelemetrySubscriptions, "", ``},
		{kmsg.DescribeTopicPartitions, "", `"Topics":[{"Topic":"t"}]`},
		{kmsg.ShareGroupHeartbeat, "", `"Version":1,"GroupID":"g","SubscribedTopicNames":["t"],` + member},
		{kmsg.ShareGroupDescribe, "", `"Version":1,"GroupIDs":["g"]`},
		{kmsg.DescribeShareGroupOffsets, "", `"Groups":[{"GroupID":"g",` + numbered0 + `}]`},
		{kmsg.AlterShareGroupOffsets, "", `"GroupID":"g",` + partition0},
		{kmsg.DeleteShareGroupOffsets, "", `"GroupID":"g","Topics":[{"Topic":"t"}]`},
	} {
		compare(t, r.key.Name()+r.variant, setup{}, func(c *cluster) { c.record("", c.request(r.key, r.fields)) })
	}
}

// each returns a JSON list with one entry for each name.
func each(entry string, names ...string) string {
	var entries []string
	for _, name := range names {
		entries = append(entries, "{"+strings.ReplaceAll(entry, "$NAME", name)+"}")
	}
	return "[" + strings.Join(entries, ",") + "]"
}

// TestFaultResource fails the resources "a" and "c", and then reads which of "a" to "d" have changed.
func TestFaultResource(t *testing.T) {
	t.Parallel()
	const (
		topic  = `"ResourceType":"TOPIC","ResourceName":"$NAME"`
		config = topic + `,"Configs":[{"Name":"retention.ms","Value":"5"}]`
		acl    = topic + `,"ResourcePatternType":"LITERAL","Principal":"User:u","Host":"*","Operation":"READ","PermissionType":"ALLOW"`
		quota  = `"Entity":[{"Type":"client-id","Name":"$NAME"}],"Ops":[{"Key":"producer_byte_rate","Value":1000}]`
		user   = `"Name":"$NAME","Mechanism":1,"Iterations":4096,"Salt":"AAAA","SaltedPassword":"AAAA"`
	)
	all := []string{"a", "b", "c", "d"}
	state := func(c *cluster) {
		for _, name := range all {
			configs := c.ask(c.request(kmsg.DescribeConfigs, `"Version":4,"Resources":`+each(topic+`,"ConfigNames":["retention.ms"]`, name))).(*kmsg.DescribeConfigsResponse)
			acls := c.ask(c.request(kmsg.DescribeACLs, `"Version":3,`+strings.ReplaceAll(acl, "$NAME", name))).(*kmsg.DescribeACLsResponse)
			quotas := c.ask(c.request(kmsg.DescribeClientQuotas, `"Components":`+each(`"EntityType":"client-id","Match":"$NAME"`, name))).(*kmsg.DescribeClientQuotasResponse)
			users := c.ask(c.request(kmsg.DescribeUserSCRAMCredentials, `"Users":`+each(`"Name":"$NAME"`, name))).(*kmsg.DescribeUserSCRAMCredentialsResponse)
			c.note("state of "+name, []any{*configs.Resources[0].Configs[0].Value, len(acls.Resources), len(quotas.Entries), users.Results[0].ErrorCode})
		}
	}
	for _, r := range []struct {
		key           kmsg.Key
		fields, entry string
	}{
		{kmsg.DescribeConfigs, `"Version":4,"Resources":`, topic},
		{kmsg.AlterConfigs, `"Version":2,"Resources":`, config},
		{kmsg.IncrementalAlterConfigs, `"Resources":`, config},
		{kmsg.CreateACLs, `"Version":3,"Creations":`, acl},
		{kmsg.DeleteACLs, `"Version":3,"Filters":`, acl},
		{kmsg.AlterClientQuotas, `"Entries":`, quota},
		{kmsg.AlterUserSCRAMCredentials, `"Upsertions":`, user},
		{kmsg.DescribeUserSCRAMCredentials, `"Users":`, `"Name":"$NAME"`},
		{kmsg.LeaveGroup, `"Version":4,"Group":"g","Members":`, `"MemberID":"$NAME"`},
	} {
		for _, err := range []*kerr.Error{kerr.PolicyViolation, kerr.RequestTimedOut} {
			for _, names := range [][]string{all, {"c"}} {
				compare(t, fmt.Sprint(r.key.Name(), err.Code, "of", len(names)), setup{}, func(c *cluster) {
					c.ask(c.request(kmsg.CreateTopics, `"Version":7,"Topics":`+each(`"Topic":"$NAME","NumPartitions":1,"ReplicationFactor":1`, all...)))
					c.ask(c.request(kmsg.JoinGroup, `"Version":3,`+join))
					if r.key == kmsg.DeleteACLs {
						c.ask(c.request(kmsg.CreateACLs, `"Version":3,"Creations":`+each(acl, all...)))
					}
					var hits []func() int
					for _, f := range []theirs.Fault{
						{Resource: "c", Topic: "c"}, {Resource: "c", Group: "other"}, {Resource: "e"}, // these select nothing
						{Resource: "b", Observe: true}, {Resource: "c", Err: err}, {Resource: "a", Err: kerr.InvalidRequest},
					} {
						if f.Resource != "a" || len(names) > 1 {
							hits = append(hits, c.fault(f))
						}
					}
					c.note("codes", resultCodes(c.ask(c.request(r.key, r.fields+each(r.entry, names...)))))
					for i, n := range hits {
						c.note(fmt.Sprint("hits of fault ", i), n())
					}
					state(c)
				})
			}
		}
	}

	create := func(c *cluster) {
		c.ask(c.request(kmsg.AlterClientQuotas, `"Entries":`+each(quota, "a", "b")))
		c.ask(c.request(kmsg.AlterUserSCRAMCredentials, `"Upsertions":`+each(user, "a", "b")))
	}
	for _, r := range []struct {
		key    kmsg.Key
		fields string
	}{
		{kmsg.DescribeClientQuotas, ``},
		{kmsg.DescribeUserSCRAMCredentials, ``},
		{kmsg.DescribeLogDirs, `"Version":3`},
		{kmsg.LeaveGroup, `"Version":2,"Group":"g","MemberID":"a"`},
		{kmsg.UpdateFeatures, `"Version":2,"FeatureUpdates":[{"Feature":"a","MaxVersionLevel":1,"UpgradeType":1}]`},
		{kmsg.AlterReplicaLogDirs, `"Version":2,"Dirs":[{"Dir":"a",` + numbered0 + `}]`},
	} {
		compare(t, r.key.Name(), setup{}, func(c *cluster) {
			create(c)
			c.ask(c.request(kmsg.JoinGroup, `"Version":3,`+join))
			req, name := c.request(r.key, r.fields), "a"
			if r.key == kmsg.DescribeLogDirs {
				name = c.ask(req).(*kmsg.DescribeLogDirsResponse).Dirs[0].Dir
			}
			hits := c.fault(theirs.Fault{Resource: name, Err: kerr.PolicyViolation})
			c.note("codes", resultCodes(c.ask(req)))
			c.note("hits", hits())
		})
	}
}

// resultCodes returns the error codes of a response in their order, or by user for the SCRAM APIs,
// whose order is random.
func resultCodes(resp kmsg.Response) any {
	byUser := map[string]int16{}
	switch resp := resp.(type) {
	case *kmsg.DescribeUserSCRAMCredentialsResponse:
		for _, r := range resp.Results {
			byUser[r.User] = r.ErrorCode
		}
		return []any{len(resp.Results), byUser}
	case *kmsg.AlterUserSCRAMCredentialsResponse:
		for _, r := range resp.Results {
			byUser[r.User] = r.ErrorCode
		}
		return []any{len(resp.Results), byUser}
	}
	text, _ := json.Marshal(resp)
	return errorCode.FindAllString(string(text), -1)
}

var errorCode = regexp.MustCompile(`"ErrorCode":-?\d+`)

func TestFaultUnknownTopicID(t *testing.T) {
	t.Parallel()
	const topics = `"Topics":[{"TopicID":[7],"Partitions":[{},{"Partition":1}]}]`
	for key, fields := range map[kmsg.Key]string{
		kmsg.Fetch:    `"Version":18,"SessionEpoch":-1,` + topics,
		kmsg.Produce:  `"Version":13,"Acks":1,` + topics,
		kmsg.Metadata: `"Version":12,"Topics":[{"TopicID":[7]}]`,
	} {
		compare(t, key.Name(), setup{}, func(c *cluster) {
			hits := c.fault(theirs.Fault{TopicID: [16]byte{7}, Partitions: []int32{1}, Err: kerr.PolicyViolation})
			c.note("codes", resultCodes(c.ask(c.request(key, fields))))
			c.note("hits", hits())
		})
	}
}
