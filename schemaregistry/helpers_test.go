package schemaregistry_test

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/schemaregistry"
)

const (
	orderV1 = `{"type":"record","name":"Order","fields":[{"name":"id","type":"string"}]}`
	orderV2 = `{"type":"record","name":"Order","fields":[{"name":"id","type":"string"},{"name":"cents","type":"long","default":0}]}`
	// orderV3 can read V2 but not V1.
	orderV3 = `{"type":"record","name":"Order","fields":[{"name":"id","type":"string"},{"name":"cents","type":"long"}]}`

	money   = `{"type":"record","name":"Money","namespace":"shop","fields":[{"name":"cents","type":"long"}]}`
	invoice = `{"type":"record","name":"Invoice","namespace":"shop","fields":[{"name":"total","type":"Money"}]}`

	orderProto = "syntax = \"proto3\";\npackage shop;\nmessage Order { string id = 1; int64 cents = 2; }\nmessage Refund { string order_id = 1; }\n"
	orderJSON  = `{"type":"object","properties":{"id":{"type":"string"},"cents":{"type":"integer"}},"required":["id"]}`
)

// body returns a request body with a schema and more members, which are written as JSON.
func body(schema string, more ...string) string {
	quoted, _ := json.Marshal(schema)
	return "{" + strings.Join(append(more, `"schema":`+string(quoted)), ",") + "}"
}

// api sends requests to one registry.
type api struct {
	t      testing.TB
	url    string
	client *http.Client
	edit   func(*http.Request)
}

func newAPI(t testing.TB, url string) api {
	transport := &http.Transport{}
	t.Cleanup(transport.CloseIdleConnections)
	return api{t: t, url: url, client: &http.Client{Transport: transport}}
}

func start(t testing.TB, opts ...schemaregistry.Option) (*fk.Cluster, *schemaregistry.Registry, api) {
	k := fk.Start(t, fk.Topic("orders", 1))
	registry := schemaregistry.Start(t, k, opts...)
	return k, registry, newAPI(t, registry.URL())
}

// try sends a request such as "GET /subjects", and returns an error in place of failing the test.
func (a api) try(request, body string) (status int, text string, err error) {
	method, path, _ := strings.Cut(request, " ")
	req, err := http.NewRequest(method, a.url+path, strings.NewReader(body))
	if err != nil {
		return 0, "", err
	}
	req.Header.Set("Content-Type", "application/vnd.schemaregistry.v1+json")
	if a.edit != nil {
		a.edit(req)
	}
	resp, err := a.client.Do(req)
	if err != nil {
		return 0, "", err
	}
	defer resp.Body.Close()
	data, err := io.ReadAll(resp.Body)
	return resp.StatusCode, string(data), err
}

// ok requires the status 200. An object must have at least the members of want, and any other
// result must equal it.
func (a api) ok(request, body, want string) string {
	a.t.Helper()
	status, text, err := a.try(request, body)
	require.NoError(a.t, err)
	require.Equal(a.t, http.StatusOK, status, "%s: %s", request, text)
	var wanted, got map[string]any
	if json.Unmarshal([]byte(want), &wanted) == nil {
		require.NoError(a.t, json.Unmarshal([]byte(text), &got), text)
		require.Subset(a.t, got, wanted, request)
	} else if want != "" {
		require.JSONEq(a.t, want, text, request)
	}
	return text
}

// fails requires an error code, and the status that its first digits give. It returns the message.
func (a api) fails(request, body string, code int) string {
	a.t.Helper()
	status, text, err := a.try(request, body)
	require.NoError(a.t, err)
	var e struct {
		Code    int `json:"error_code"`
		Message string
	}
	require.NoError(a.t, json.Unmarshal([]byte(text), &e), text)
	require.Equal(a.t, code, e.Code, "%s: %s", request, text)
	require.Equal(a.t, fmt.Sprint(code)[:3], fmt.Sprint(status), request)
	return e.Message
}

func (a api) register(subject, schema string, id int, more ...string) {
	a.t.Helper()
	a.ok("POST /subjects/"+subject+"/versions", body(schema, more...), fmt.Sprintf(`{"id":%d}`, id))
}
