package clientcmd

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

const (
	requestTimeout = time.Minute
	waitTimeout    = 30 * time.Second // of one long poll
	maxResponse    = 1 << 30
)

// client calls the HTTP API of one cluster.
type client struct {
	http        *http.Client
	base, token string
	cluster     cluster
}

func newClient(base, token string) *client {
	return &client{base: base, token: token, http: &http.Client{
		// Neither a proxy nor a redirect may receive the token.
		Transport:     &http.Transport{DialContext: (&net.Dialer{Timeout: 10 * time.Second}).DialContext},
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
		Timeout:       requestTimeout,
	}}
}

// apiError is an error response.
type apiError struct {
	status  int
	Message string `json:"error"`
	Partial bool   `json:"partial"` // some of the request's records may be stored
}

func (e *apiError) Error() string { return e.Message }

// statusOf returns the HTTP status of an error response, and 0 for any other error.
func statusOf(err error) int {
	if e, ok := errors.AsType[*apiError](err); ok {
		return e.status
	}
	return 0
}

// hadNoEffect reports whether a failed request was rejected as a whole, or was never sent.
func hadNoEffect(err error) bool {
	if e, ok := errors.AsType[*apiError](err); ok {
		return !e.Partial && e.status < http.StatusInternalServerError
	}
	failure, ok := errors.AsType[*net.OpError](err)
	return ok && failure.Op == "dial"
}

// call sends a request to a path under /api/v1 and decodes the response.
func (c *client) call(ctx context.Context, method, path string, body []byte, into any) error {
	request, err := http.NewRequestWithContext(ctx, method, c.base+"/api/v1/"+path, bytes.NewReader(body))
	if err != nil {
		return err
	}
	request.Header.Set("Content-Type", "application/json")
	if c.token != "" {
		request.Header.Set("Authorization", "Bearer "+c.token)
	}
	response, err := c.http.Do(request)
	if err != nil {
		return fmt.Errorf("lost the connection to %s: %w", c.base, errors.Unwrap(err)) // without the long URL
	}
	defer response.Body.Close()
	content, err := io.ReadAll(io.LimitReader(response.Body, maxResponse))
	if err != nil {
		return fmt.Errorf("lost the connection to %s: %w", c.base, err)
	}
	if response.StatusCode == http.StatusNoContent {
		return nil
	} else if response.StatusCode != http.StatusOK {
		failure := &apiError{status: response.StatusCode, Message: response.Status}
		_ = json.Unmarshal(content, failure)
		return failure
	}
	return json.Unmarshal(content, into)
}

// post is call with a body that it converts to JSON.
func (c *client) post(ctx context.Context, path string, body map[string]any, into any) error {
	text, err := json.Marshal(body)
	if err != nil {
		return err
	}
	return c.call(ctx, http.MethodPost, path, text, into)
}

// place names a topic and its broker, so that users see which cluster a command has reached.
func (c *client) place(topic string) string { return topic + " on " + c.cluster.Brokers[0] }

func topicPath(topic string) string { return "topics/" + pathSegment(topic) }
func groupPath(group string) string { return "groups/" + pathSegment(group) }

// pathSegment escapes a name. That includes dots, because "." and ".." are valid group IDs.
func pathSegment(name string) string { return strings.ReplaceAll(url.PathEscape(name), ".", "%2E") }

// topicConfigs is the response of GET topics/T/configs.
type topicConfigs struct {
	Configs []struct{ Name, Value, Source string }
}

// topicInfo is the response of GET topics/T.
type topicInfo struct {
	Name           string            `json:"name"`
	Records        int64             `json:"records"`
	Bytes          int64             `json:"bytes"`
	PartitionCount int32             `json:"partition_count"`
	Replicas       int               `json:"replicas"`
	Subjects       map[string]string `json:"subjects"`
	Partitions     []struct {
		Partition int32 `json:"partition"`
		Leader    int32 `json:"leader"`
		Start     int64 `json:"start_offset"`
		Stable    int64 `json:"stable_offset"`
		End       int64 `json:"end_offset"`
		Records   int64 `json:"records"`
		Bytes     int64 `json:"bytes"`

		Unreplicated int64 `json:"unreplicated"`
	} `json:"partitions"`
}

// unreadable describes the records above the high watermarks, or returns "". If only is not nil, it
// selects a partition.
func (t topicInfo) unreadable(only *int32) string {
	var partitions []int32
	for _, p := range t.Partitions {
		if p.Unreplicated > 0 && (only == nil || *only == p.Partition) {
			partitions = append(partitions, p.Partition)
		}
	}
	if len(partitions) == 0 {
		return ""
	}
	return "too few replicas have the newest records of " + partitionsOf(t.Name, partitions) + "; start the stopped brokers, or check min.insync.replicas"
}

// partitionsOf returns a text such as "partitions 0-2 of orders".
func partitionsOf(topic string, partitions []int32) string {
	if len(partitions) == 1 {
		return fmt.Sprintf("partition %d of %s", partitions[0], topic)
	}
	return fmt.Sprintf("partitions %s of %s", textfmt.Ranges(partitions), topic)
}

func (c *client) describe(ctx context.Context, topic string) (info topicInfo, err error) {
	err = c.call(ctx, http.MethodGet, topicPath(topic), nil, &info)
	return info, err
}

// wasReset reports whether the broker was reset since the last call, or since the client connected.
func (c *client) wasReset(ctx context.Context) bool {
	var now cluster
	if c.call(ctx, http.MethodGet, "cluster", nil, &now) != nil || now.StartedAt == c.cluster.StartedAt {
		return false
	}
	c.cluster.StartedAt = now.StartedAt
	return true
}
