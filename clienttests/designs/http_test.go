//go:build long

package designs

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"

	"github.com/fakekafka/fakekafka/external"
)

// An api stores one message. It replaces both the transport and the server.
type api struct {
	db *database
	m  message
}

func (a api) RoundTrip(req *http.Request) (*http.Response, error) {
	a.db.insert(a.m)
	return &http.Response{StatusCode: http.StatusOK, Body: http.NoBody}, req.Body.Close()
}

// post stores a message through the HTTP API, whose errors are JSON objects.
func (inst instance) post(ctx context.Context, m message) error {
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://api.invalid/orders", bytes.NewReader(m.value))
	if err != nil {
		return err
	}
	resp, err := external.RoundTripper(inst.p, "api", api{inst.db, m}).RoundTrip(req)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	if resp.StatusCode == http.StatusOK {
		return nil
	}
	var problem struct{ Message string }
	err = json.NewDecoder(resp.Body).Decode(&problem)
	// The bug mistakes that error for the one of an input that cannot be parsed.
	if inst.Loss == needsJSONError && err != nil && !errors.Is(err, io.EOF) {
		return nil
	}
	return fmt.Errorf("status %d: %s", resp.StatusCode, problem.Message)
}
