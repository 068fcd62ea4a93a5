package web

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"sync"

	"github.com/getkin/kin-openapi/openapi3"
	"github.com/getkin/kin-openapi/openapi3filter"
	"github.com/getkin/kin-openapi/routers"
	"github.com/getkin/kin-openapi/routers/gorillamux"
	"github.com/stretchr/testify/require"
	"github.com/tidwall/gjson"
)

var (
	specification *openapi3.T
	router        routers.Router
	succeeded     sync.Map // operation IDs
)

func loadSpecification() (err error) {
	if specification, err = openapi3.NewLoader().LoadFromFile("../../web/internal/api/openapi.yaml"); err != nil {
		return err
	}
	if err := specification.Validate(context.Background()); err != nil {
		return err
	}
	for _, path := range specification.Paths.Map() {
		for _, operation := range path.Operations() {
			for _, response := range operation.Responses.Map() {
				for _, media := range response.Value.Content {
					forbidUnspecifiedFields(media.Schema)
				}
			}
		}
	}
	router, err = gorillamux.NewRouter(specification)
	return err
}

func forbidUnspecifiedFields(schema *openapi3.SchemaRef) {
	if schema == nil {
		return
	}
	forbidUnspecifiedFields(schema.Value.Items)
	for _, property := range schema.Value.Properties {
		schema.Value.WithoutAdditionalProperties()
		forbidUnspecifiedFields(property)
	}
}

// send requires a status and returns the body. It checks the response against the specification,
// and the request too if it succeeds. A relative path is under /api/v1, and headers are "Name: value".
func (b *broker) send(status int, method, path, body string, headers ...string) string {
	t := b.t
	t.Helper()
	if !strings.HasPrefix(path, "/") {
		path = "/api/v1/" + path
	}
	request, err := http.NewRequestWithContext(t.Context(), method, b.url+path, strings.NewReader(body))
	require.NoError(t, err)
	for _, header := range append([]string{"Content-Type: application/json", "Authorization: Bearer " + b.token}, headers...) {
		name, value, _ := strings.Cut(header, ": ")
		request.Header.Set(name, value)
	}
	request.Host = request.Header.Get("Host")
	response, err := http.DefaultClient.Do(request)
	require.NoError(t, err)
	defer response.Body.Close()
	content, err := io.ReadAll(response.Body)
	require.NoError(t, err)
	require.Equal(t, status, response.StatusCode, "%s %s %v: %s", method, path, headers, content)

	route, params, err := router.FindRoute(request)
	if err != nil {
		require.False(t, status < 400 && strings.HasPrefix(path, "/api/"), "%s is not specified", path)
		return string(content)
	}
	options := &openapi3filter.Options{IncludeResponseStatus: true, ExcludeRequestBody: len(body) > 1<<16}
	in := &openapi3filter.RequestValidationInput{Request: request.Clone(t.Context()), PathParams: params, Route: route, Options: options}
	options.AuthenticationFunc = openapi3filter.NoopAuthenticationFunc
	if status < 400 {
		in.Request.Body, _ = request.GetBody()
		require.NoError(t, openapi3filter.ValidateRequest(t.Context(), in))
		succeeded.Store(route.Operation.OperationID, true)
	}
	out := &openapi3filter.ResponseValidationInput{RequestValidationInput: in, Status: status, Header: response.Header, Options: options}
	require.NoError(t, openapi3filter.ValidateResponse(t.Context(), out.SetBodyBytes(content)))
	return string(content)
}

// get returns the part of a response that a gjson path selects.
func (b *broker) get(path, selector string) string {
	b.t.Helper()
	return gjson.Get(b.send(200, "GET", path, ""), selector).String()
}

func (b *broker) post(path, body string) gjson.Result {
	b.t.Helper()
	return gjson.Parse(b.send(200, "POST", path, body))
}

// act sends a POST that has no parameters and no result.
func (b *broker) act(path string) {
	b.t.Helper()
	b.send(204, "POST", path, "{}")
}

// assert sends an assertion, as a POST if it has a body.
func (b *broker) assert(status int, timeout, path, body string) gjson.Result {
	b.t.Helper()
	method, separator := "GET", "?"
	if body != "" {
		method = "POST"
	}
	if strings.Contains(path, "?") {
		separator = "&"
	}
	return gjson.Parse(b.send(status, method, path+separator+"timeout="+timeout, body))
}

func (b *broker) passes(path, body string) gjson.Result {
	b.t.Helper()
	return b.assert(200, "1m", path, body)
}

// fails requires that an assertion fails with a message that matches a regular expression. A wait
// gets no time, so the broker must already be in the state that the message describes.
func (b *broker) fails(path, body, message string) {
	b.t.Helper()
	timeout := "1m"
	if strings.Contains(path, "wait/") {
		timeout = "0s"
	}
	require.Regexp(b.t, "(?s)"+message, b.assert(409, timeout, path, body).Get("error").Str, "%s %s", path, body)
}

func (b *broker) awaitStable(group string, members int) {
	b.t.Helper()
	b.send(200, "GET", fmt.Sprintf("groups/%s/wait/stable?timeout=1m&members=%d", url.PathEscape(group), members), "")
}

func (b *broker) awaitNoLag(group string) {
	b.t.Helper()
	b.send(200, "GET", "groups/"+url.PathEscape(group)+"/wait/lag?timeout=1m", "")
}

// produceOrders produces the orders with the numbers from first to last.
func (b *broker) produceOrders(first, last int) {
	b.t.Helper()
	var records []string
	for i := first; i <= last; i++ {
		records = append(records, fmt.Sprintf(`{"key":"order-%d","value":{"id":%[1]d,"items":[{"sku":"A-%d","count":2}],"paid":true}}`, i, i*37%100))
	}
	b.post("topics/orders/records", `{"records":[`+strings.Join(records, ",")+`]}`)
}

// quote returns a string literal for JSON or JavaScript.
func quote(text string) string {
	literal, _ := json.Marshal(text)
	return string(literal)
}
