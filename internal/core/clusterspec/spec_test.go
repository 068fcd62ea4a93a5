package clusterspec

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/security/authn"
)

func topics(t *testing.T, text string) []Topic {
	parsed, err := ParseTopics(text)
	require.NoError(t, err)
	return parsed
}

func TestMerge(t *testing.T) {
	ann, bob := authn.Account{Mechanism: "SCRAM-SHA-256", User: "ann", Password: "1"}, authn.Account{User: "bob", Password: "1"}
	flagUsers := []authn.Account{{User: "ann", Password: "2"}, {Mechanism: "SCRAM-SHA-512", User: "bob", Password: "2"}}
	file := Spec{
		Version: "3.9", ID: "file", Users: []authn.Account{ann, bob}, Topics: topics(t, "a:1,b:1,b:2"),
		Settings: map[string]Setting{"x": {"1", "file"}, "y": {"1", "file"}},
		Registry: Registry{Addr: ":1", Compatibility: "FULL", AllowInvalidAvro: new(true)},
	}
	merged := file.Merge(Spec{
		ID: "flag", Users: flagUsers, Topics: topics(t, "c,a:3"), Settings: map[string]Setting{"x": {Value: "2"}},
		Registry: Registry{Addr: ":2", AllowInvalidAvro: new(false)},
	})
	require.Equal(t, []string{"3.9", "flag"}, []string{merged.Version, merged.ID})
	require.Equal(t, append([]authn.Account{bob}, flagUsers...), merged.Users, "only a user with all mechanisms replaces another")
	require.Equal(t, topics(t, "c,a:3,b:1"), merged.Topics)
	require.Equal(t, map[string]Setting{"x": {Value: "2"}, "y": {"1", "file"}}, merged.Settings)
	require.Equal(t, Registry{Addr: ":2", Compatibility: "FULL", AllowInvalidAvro: new(false)}, merged.Registry)

	require.Equal(t, []authn.Account{ann, bob}, file.Users, "the receiver is unchanged")
	require.Equal(t, "1", file.Settings["x"].Value)
}

func TestValidateNamesTheSource(t *testing.T) {
	spec := Spec{Settings: map[string]Setting{"num.partitions": {"many", "KAFKA_NUM_PARTITIONS"}}}
	require.ErrorContains(t, spec.Validate(), "KAFKA_NUM_PARTITIONS: config num.partitions=many")
	spec.Settings["num.partitions"] = Setting{"3", "KAFKA_NUM_PARTITIONS"}
	require.NoError(t, spec.Validate())
}

// A reset and the runs of a search start several clusters from the same options.
func TestOptionsCanBeUsedAgain(t *testing.T) {
	opts := Spec{
		ID: "id", Brokers: []Broker{{ID: 4, Rack: "east"}, {ID: 7, Rack: "west"}}, Topics: topics(t, "a,b:5"),
		Settings: map[string]Setting{"num.partitions": {Value: "3"}},
	}.Options()
	for range 2 {
		k := fakekafka.Start(t, opts...)
		require.Equal(t, "id", k.ClusterID())
		require.Equal(t, []int{4, 7}, k.NodeIDs())
		require.Equal(t, []int{3, 5}, []int{k.Topic("a").Partitions(), k.Topic("b").Partitions()})
	}
}
