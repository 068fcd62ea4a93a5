package explore_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/explore"
	"github.com/fakekafka/fakekafka/fakekafka"
)

func TestReportNamesAPromiseWithOnlyLoadedRecords(t *testing.T) {
	search := func(topic string) string {
		s := (&writer{acks: -1, requests: always("out-0 out-1")}).scenario()
		s.Promises = []explore.Promise{{Topic: topic, Guarantee: explore.AtLeastOnce}}
		test := s.Test
		s.Test = func(t testing.TB, k *fakekafka.Cluster) {
			k.Topic(topic).Produce(fakekafka.V("loaded"))
			test(t, k)
		}
		return explore.Search(t, s).String()
	}
	const note = "no process produced to"
	written := search("out")
	require.Contains(t, written, "records are missing", "the job ignores a rejected write")
	require.NotContains(t, written, note)
	require.Contains(t, search("audit"), note+" audit")

	withoutClient := publisher(explore.Promise{Guarantee: explore.AtLeastOnce}, inTurn)
	require.NotContains(t, explore.Search(t, withoutClient).String(), note)
}
