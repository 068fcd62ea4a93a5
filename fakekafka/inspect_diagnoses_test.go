package fakekafka_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
)

func TestDiagnosesFollowTheGroup(t *testing.T) {
	t.Parallel()
	for _, protocol := range []fakekafka.Protocol{fakekafka.Classic, fakekafka.Consumer} {
		k := fakekafka.Start(t, fakekafka.Topic("orders", 1))
		k.Join("billing", fakekafka.Member{Topics: []string{"orders"}, Protocol: protocol})
		k.Group("billing").AwaitStable(t, 1)
		require.Empty(t, k.Diagnoses())

		k.Join("audit", fakekafka.Member{ClientID: "a\nb", Topics: []string{"ordres"}, Protocol: protocol})
		k.Group("audit").AwaitStable(t, 1)
		require.Equal(t, []fakekafka.Diagnosis{{
			Kind: fakekafka.DiagnosisMissingTopic, Group: "audit", Topic: "ordres", ClientID: "a\nb",
			Message: `member a\nb of group "audit" subscribes to topic "ordres", which does not exist; did you mean "orders"?`,
		}}, k.Diagnoses())
		require.Empty(t, k.Scope(t).Diagnoses())
		require.NoError(t, k.Topic("ordres").Create(1))
		require.Empty(t, k.Diagnoses())

		k.Join("billing", fakekafka.Member{Topics: []string{"orders"}, Protocol: protocol})
		k.Group("billing").AwaitStable(t, 2)
		found := k.Diagnoses()
		require.Len(t, found, 1)
		require.Equal(t, fakekafka.DiagnosisIdleMember, found[0].Kind)
	}
}
