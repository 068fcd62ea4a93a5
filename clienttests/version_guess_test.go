package clienttests

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/testcache"
)

func listedAPIs(t *testing.T, options ...fakekafka.Option) *kmsg.ApiVersionsResponse {
	cl, err := kgo.NewClient(kgo.SeedBrokers(fakekafka.Start(t, options...).Bootstrap()))
	require.NoError(t, err)
	defer cl.Close()
	resp, err := (&kmsg.ApiVersionsRequest{ClientSoftwareName: "test", ClientSoftwareVersion: "1"}).RequestWith(t.Context(), cl)
	require.NoError(t, err)
	return resp
}

// Tools such as kminion show this guess.
func TestFranzGoGuessesTheRelease(t *testing.T) {
	t.Parallel()
	require.Equal(t, "v4.3", kversion.FromApiVersionsResponse(listedAPIs(t)).VersionGuess())
	for version := range strings.FieldsSeq("2.8 3.0 3.1 3.2 3.3 3.4 3.5 3.6 3.7 3.8 3.9 4.0 4.1 4.2 4.3 4.4") {
		want := "v" + version
		if version == "3.3" {
			want = "v3.4" // the two differ only in APIs that the guess skips
		}
		require.Equal(t, want, kversion.FromApiVersionsResponse(listedAPIs(t, fakekafka.Version(version))).VersionGuess())
	}
}

// With the same list as Kafka's, every tool makes the same guess.
func TestListedAPIsAreThoseOfRecordedBrokers(t *testing.T) {
	t.Parallel()
	for _, version := range []string{"3.6", "3.9", "4.0", "4.1", "4.4"} {
		profile, err := os.ReadFile(testcache.Input("../internal/kafka/release/profiles/" + version + ".tsv"))
		require.NoError(t, err)
		var got []string
		for _, api := range listedAPIs(t, fakekafka.Version(version)).ApiKeys {
			got = append(got, fmt.Sprintf("%d:%d-%d", api.ApiKey, api.MinVersion, api.MaxVersion))
		}
		require.Equal(t, strings.Fields(string(regexp.MustCompile(`(?m)^apis(.*)`).FindSubmatch(profile)[1])), got, version)
	}
}
