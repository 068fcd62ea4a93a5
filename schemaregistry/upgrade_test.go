package schemaregistry_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/core/schemas"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
	"github.com/fakekafka/fakekafka/schemaregistry"
)

// testdata/releases has a folder for each release, with the data directory that its command wrote
// and the records as it printed them. The script "record" adds a folder.
const releasesDir = "testdata/releases"

const firstWithRegistry = "1c0acf7a"

var releaseHeading = regexp.MustCompile(`(?m)^## .* \(([0-9a-f]{8}), `)

// releases returns the released commits that have a schema registry, oldest first.
func releases(t *testing.T) []string {
	changelog, err := os.ReadFile("../CHANGELOG.md")
	require.NoError(t, err)
	var commits []string
	for _, heading := range slices.Backward(releaseHeading.FindAllStringSubmatch(string(changelog), -1)) {
		commits = append(commits, heading[1])
	}
	require.Contains(t, commits, firstWithRegistry)
	return commits[slices.Index(commits, firstWithRegistry):]
}

func openRelease(t *testing.T, commit string) (*fk.Cluster, *schemaregistry.Registry) {
	dir := t.TempDir()
	require.NoError(t, os.CopyFS(dir, os.DirFS(filepath.Join(releasesDir, commit, "data"))),
		"add the folder with %s/record", releasesDir)
	k := fk.Start(t, fk.DataDir(dir), fk.Config("log.retention.ms", "-1"))
	return k, schemaregistry.Start(t, k)
}

func TestRecordsOfEachReleaseKeepTheirValues(t *testing.T) {
	t.Parallel()
	// These schemas are bytes at the top, which one release wrote with a length.
	prefixed := map[string][]int{"1c0acf7a": {1, 2, 7}}
	for _, commit := range releases(t) {
		k, _ := openRelease(t, commit)
		records, lines := k.Topic("records").Records(), readLines(t, filepath.Join(releasesDir, commit, "printed.jsonl"))
		require.Len(t, records, len(lines))
		for i, r := range records {
			var printed map[string]json.RawMessage
			require.NoError(t, json.Unmarshal([]byte(lines[i]), &printed))
			key, value := schemas.DecodeRecord(core.Of(k).Registry(), r.Key, r.Value, r.Headers)
			for field, d := range map[string]*schemas.Decoded{"key_decoded": key, "value_decoded": value} {
				var got []byte
				switch {
				case d == nil:
				case slices.Contains(prefixed[commit], d.SchemaID):
					got = d.Alternative
				default:
					got = d.JSON
					require.Empty(t, d.Warning(), "%s of %s, offset %d", field, commit, i)
				}
				require.Equal(t, string(printed[field]), string(got), "%s of %s, offset %d", field, commit, i)
			}
		}
	}
}

func TestRecordsAreEncodedAsByTheLatestRelease(t *testing.T) {
	t.Parallel()
	commits := releases(t)
	k, registry := openRelease(t, commits[len(commits)-1])
	topic := registry.Attach(k.Topic("records"))
	want := topic.Records()
	require.NoError(t, topic.LoadFile(filepath.Join(releasesDir, "records.jsonl")))
	got := topic.Records()[len(want):]
	for i := range want {
		require.Equal(t, [][]byte{want[i].Key, want[i].Value}, [][]byte{got[i].Key, got[i].Value}, "line %d", i+1)
	}
}

func TestFailuresGiveTheReadingAfterALengthPrefix(t *testing.T) {
	t.Parallel()
	const decimal = `{"type":"bytes","logicalType":"decimal","scale":2,"precision":`
	const stored = "\x00\x00\x00\x00\x01\x04\x04\xce" // 12.30, as 1c0acf7a wrote it
	const note = " (12.30 if it starts with a length prefix)"
	for _, c := range []struct {
		precision string
		record    fk.Record
		want      string
	}{
		{"9", fk.V(stored), "decoded 2633.74" + note},
		{"9", fk.KV(stored, "v"), `"2633.74"` + note + `="v"`},
		{"4", fk.V(stored), `\xce"` + note}, // 2633.74 exceeds the precision
		{"4", fk.KV(stored, "v"), `\xce"` + note + `="v"`},
	} {
		k := impatient(t)
		mustRegister(t, schemaregistry.Start(t, k), "prices-value", "AVRO", decimal+c.precision+"}")
		topic := k.Topic("orders")
		require.NoError(t, topic.Produce(c.record))
		for _, assertion := range []func(testing.TB){
			func(tb testing.TB) { topic.RequireRecords(tb, fk.InOrder(fk.JSON("12.30"))) },
			func(tb testing.TB) { topic.AwaitRecords(tb, fk.InOrder(fk.KV("12.30", "v"))) },
			func(tb testing.TB) { topic.RequireNoMore(tb) },
		} {
			require.Contains(t, faketb.FatalMessage(t, assertion), c.want)
		}
	}
}
