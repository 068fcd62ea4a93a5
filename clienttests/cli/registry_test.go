//go:build long || e2e

package cli

import (
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sr"

	"github.com/fakekafka/fakekafka/internal/testkit/long"
)

const idSchema = `{"type":"record","name":"Order","fields":[{"name":"id","type":"long"}]}`

// encodedOrder returns a small ID in Avro, under a schema with a small ID.
func encodedOrder(schema, id byte) string { return string([]byte{0, 0, 0, 0, schema, 2 * id}) }

// registryURL reads the registry's line from the announcement.
func (p *process) registryURL() string {
	for {
		line, err := p.stdout.ReadString('\n')
		require.NoError(p.t, err)
		require.NotEqual(p.t, "\n", line, "the announcement names no registry")
		if url, ok := strings.CutPrefix(strings.TrimSpace(line), "schema registry: "); ok {
			return url
		}
	}
}

func registryClient(t *testing.T, url string, opts ...sr.ClientOpt) *sr.Client {
	client, err := sr.NewClient(append(opts, sr.URLs(url))...)
	require.NoError(t, err)
	return client
}

func TestLoadEncodesAndResumes(t *testing.T) {
	t.Parallel()
	const line = `{"value":{"id":1}}` + "\n"
	dir := t.TempDir()
	flags := []string{"-data-dir", dir, "-schema-registry", "0", "-schema", writeFile(t, "orders.avsc", idSchema), "-load"}
	p := start(t, append(flags, writeFile(t, "orders.jsonl", line))...)
	p.await("records loaded", "orders-value")
	p.kill()
	require.NoError(t, os.WriteFile(filepath.Join(dir, "loading", "orders"), nil, 0o600)) // as after a kill

	p = start(t, append(flags, writeFile(t, "orders.jsonl", line+`{"value":{"id":2}}`+"\n"+`{"value_base64":"ZW5k"}`))...)
	require.Equal(t, []string{encodedOrder(1, 1), encodedOrder(1, 2), "end"}, consumeUntil(t, p.client(kgo.ConsumeTopics("orders")), "end"))
	versions, err := registryClient(t, p.registryURL()).SubjectVersions(limited(t), "orders-value")
	require.NoError(t, err)
	require.Equal(t, []int{1}, versions)
}

func TestLoadImportsTheTopicOfAnotherRegistry(t *testing.T) {
	t.Parallel()
	dump := `{"key":{"keytype":"SCHEMA","subject":"A-value","version":3,"magic":1},"value":{"subject":"A-value","version":3,"id":42,"schema":"\"long\""}}`
	p := start(t, "-config", "num.partitions=3", "-topic", "A:1", "-schema-registry", "0", "-schema", writeFile(t, "orders.avsc", idSchema),
		"-load", "_schemas="+writeFile(t, "dump.jsonl", dump), "-load", writeFile(t, "A.jsonl", `{"value":7}`))
	consumeUntil(t, p.client(kgo.ConsumeTopics("A")), encodedOrder(42, 7))
	schema, err := registryClient(t, p.registryURL()).SchemaByVersion(limited(t), "orders-value", -1)
	require.NoError(t, err)
	require.Equal(t, 43, schema.ID)
}

func TestRegistrySettings(t *testing.T) {
	t.Parallel()
	url := start(t, "-schema-registry", "0", "-schema-compatibility", "full", "-schema-registry-user", "ada:a:1", "-user", "kafka:k", "-tls").registryURL()
	_, err := registryClient(t, url).Subjects(limited(t))
	require.ErrorContains(t, err, "Unauthorized")
	level := registryClient(t, url, sr.BasicAuth("ada", "a:1")).Compatibility(limited(t))[0]
	require.NoError(t, level.Err)
	require.Equal(t, sr.CompatFull, level.Level)

	url = start(t, "-schema-registry", "0", "-schema-registry-host", "a, schema-registry").registryURL()
	for host, want := range map[string]int{"schema-registry:8081": http.StatusOK, "b": http.StatusForbidden} {
		req, err := http.NewRequestWithContext(limited(t), http.MethodGet, url+"/subjects", nil)
		require.NoError(t, err)
		req.Host = host
		resp, err := http.DefaultClient.Do(req)
		require.NoError(t, err)
		require.NoError(t, resp.Body.Close())
		require.Equal(t, want, resp.StatusCode, host)
	}
}

func TestRegistryMistakes(t *testing.T) {
	t.Parallel()
	schema := writeFile(t, "orders.avsc", idSchema)
	fails(t, 2, "such as 8081", "-schema-registry", "yes")
	fails(t, 2, "FULL_TRANSITIVE", "-schema-registry", "0", "-schema-compatibility", "some")
	fails(t, 2, "-schema missing.avsc: ", "-schema-registry", "0", "-schema", "missing.avsc")
	fails(t, 2, "bad.proto: ", "-schema-registry", "0", "-schema", writeFile(t, "bad.proto", "message {"))
	fails(t, 1, "orders.jsonl: line 2: the value cannot be encoded", "-schema-registry", "0", "-schema", schema,
		"-load", writeFile(t, "orders.jsonl", `{"value":{"id":1}}`+"\n"+`{"value":{"id":"x"}}`))
}

func TestRunExportsTheRegistry(t *testing.T) {
	t.Parallel()
	cmd := command(t, nil, "run", "-schema", writeFile(t, "orders.avsc", idSchema), "--", os.Args[0], "child")
	p := launch(t, cmd)
	var lines [2]string
	for i := range lines {
		lines[i], _ = p.stdout.ReadString('\n')
	}
	subjects, err := registryClient(t, strings.TrimSpace(lines[1])).Subjects(limited(t))
	require.NoError(t, err)
	require.Equal(t, []string{"orders-value"}, subjects)
}

func TestExploreFailsTheRegistry(t *testing.T) {
	long.Only(t)
	t.Parallel()
	const fault = "drop-connection:worker/External/schema-registry+GET+%2Fschemas%2Fids%2F%7Bid%7D#1"
	flags := "-out out -id json:id -replay " + fault + " -schema-registry 0 -schema " + writeFile(t, "in.avsc", idSchema)
	explores(t, flags, relayCommand("-registry", "{schema-registry}"), 1, "schema-registry GET /schemas/ids/{id}", "records are missing")
}
