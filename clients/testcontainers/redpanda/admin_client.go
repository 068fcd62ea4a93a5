package redpanda

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"
)

// AdminAPIClient creates users through the admin API at [Container.AdminAPIAddress].
type AdminAPIClient struct {
	BaseURL string

	login account
	http  *http.Client
}

// NewAdminAPIClient returns a client that uses [http.DefaultClient] and sends no credentials.
func NewAdminAPIClient(baseURL string) *AdminAPIClient { return &AdminAPIClient{BaseURL: baseURL} }

// WithHTTPClient makes c send its requests with client, and returns c.
func (c *AdminAPIClient) WithHTTPClient(client *http.Client) *AdminAPIClient {
	c.http = client
	return c
}

// WithAuthentication makes c log in with HTTP basic authentication, and returns c.
func (c *AdminAPIClient) WithAuthentication(username, password string) *AdminAPIClient {
	c.login = account{Username: username, Password: password}
	return c
}

// Username returns the name that was given to WithAuthentication.
func (c *AdminAPIClient) Username() string { return c.login.Username }

// Password returns the password that was given to WithAuthentication.
func (c *AdminAPIClient) Password() string { return c.login.Password }

// CreateUser adds a user, as [WithNewServiceAccount] does at the start.
func (c *AdminAPIClient) CreateUser(ctx context.Context, username, password string) error {
	if err := c.post(ctx, usersPath, account{username, password, mechanism}); err != nil {
		return fmt.Errorf("create user %q: %w", username, err)
	}
	return nil
}

func (c *AdminAPIClient) post(ctx context.Context, path string, value any) error {
	body, err := json.Marshal(value)
	if err != nil {
		return err
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, strings.TrimRight(c.BaseURL, "/")+path, bytes.NewReader(body))
	if err != nil {
		return err
	}
	request.Header.Set("Content-Type", "application/json")
	if c.login != (account{}) {
		request.SetBasicAuth(c.login.Username, c.login.Password)
	}
	response, err := cmp.Or(c.http, http.DefaultClient).Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if response.StatusCode == http.StatusOK {
		return nil
	}
	text, _ := io.ReadAll(io.LimitReader(response.Body, maxBodyBytes)) // the status alone is enough
	return fmt.Errorf("status %s: %s", response.Status, bytes.TrimSpace(text))
}
