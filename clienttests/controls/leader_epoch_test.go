package controls

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	fk "github.com/fakekafka/fakekafka/fakekafka"
)

// The requests are those of sarama and librdkafka after a restart without data.
func TestLeaderEpochOfAnEarlierClusterIsDiagnosed(t *testing.T) {
	for name, tt := range map[string]struct {
		epoch      int32
		backoff    time.Duration
		isInjected bool
		want       []fk.Diagnosis
	}{
		"stuck": {epoch: 2, backoff: 2 * time.Second, want: []fk.Diagnosis{{Kind: fk.DiagnosisRejectedRequest, Topic: "orders", ClientID: "a",
			Message: `client "a" cannot read topic "orders" and keeps getting UNKNOWN_LEADER_EPOCH: it has a leader epoch from before ` +
				"the cluster was restarted or reset without its data; restart the client"}}},
		"may recover": {epoch: 2, backoff: time.Second / 2},
		"fault rule":  {epoch: 0, backoff: 2 * time.Second, isInjected: true},
	} {
		t.Run(name, func(t *testing.T) {
			k := fk.Start(t, orders)
			if tt.isInjected {
				k.On(fk.Fetch).Fail(fk.UnknownLeaderEpoch)
			}
			info, err := k.Topic("orders").Describe()
			require.NoError(t, err)
			req := kmsg.NewPtrFetchRequest()
			req.Topics = []kmsg.FetchRequestTopic{{Topic: "orders", TopicID: info.ID,
				Partitions: []kmsg.FetchRequestTopicPartition{{CurrentLeaderEpoch: tt.epoch, LastFetchedEpoch: -1}}}}
			cl := connect(t, k, "a")
			for range 10 {
				k.FastForward(tt.backoff)
				resp, err := req.RequestWith(t.Context(), cl.Broker(1))
				require.NoError(t, err)
				require.Equal(t, kerr.UnknownLeaderEpoch.Code, resp.Topics[0].Partitions[0].ErrorCode)
			}
			require.ElementsMatch(t, tt.want, k.Diagnoses())
		})
	}
}
