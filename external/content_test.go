package external_test

import (
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/iotest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/external"
)

// contents returns a letter for each step. Steps with the same content have the same letter.
func (h *harness) contents() (letters string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	seen := map[uint32]rune{0: '?'}
	for _, call := range h.calls {
		if seen[call.Content] == 0 {
			seen[call.Content] = 'a' + rune(len(seen)-1)
		}
		letters += string(seen[call.Content])
	}
	return letters
}

func TestContentOfStatements(t *testing.T) {
	h, _, db := open(t, "full")
	stmt, err := db.Prepare(insert)
	require.NoError(t, err)
	defer stmt.Close()
	require.NoError(t, errOf(db.Exec(insert, "ann")))
	require.NoError(t, errOf(db.Exec(insert, "bob")))
	require.NoError(t, errOf(stmt.Exec("bob")))
	require.NoError(t, errOf(db.Exec("INSERT INTO run2.inbox VALUES (?)", "ann")))
	require.NoError(t, db.QueryRow(query, "ann").Scan(new(string)))
	require.Equal(t, "abbaa", h.contents())

	for _, arg := range []any{1, 2, []byte("x"), nil, time.Unix(1, 0), time.Unix(2, 0)} {
		require.NoError(t, errOf(db.Exec(insert, arg)))
	}
	require.Equal(t, "cdefff", h.contents()[5:])

	for _, text := range []string{"DELETE FROM inbox WHERE id = 1", "DELETE FROM inbox WHERE id = 2"} {
		tx := begin(t, db)
		require.NoError(t, errOf(tx.Exec(text)))
		require.NoError(t, tx.Commit())
	}
	require.Equal(t, "gghh", h.contents()[11:])
}

func TestContentOfRequests(t *testing.T) {
	large := strings.Repeat("x", 1<<17)
	for _, proxied := range []bool{false, true} {
		h := start(t)
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			body, _ := io.ReadAll(r.Body)
			_, _ = w.Write(body)
		}))
		defer server.Close()
		post := func(path, body string) {
			client, url := http.Client{Transport: external.RoundTripper(h.p, "api", server.Client().Transport)}, server.URL
			if proxied { // each has another port
				addr, err := external.Proxy(h.p, "api", server.Listener.Addr().String())
				require.NoError(t, err)
				client, url = *server.Client(), "http://"+addr
			}
			resp, err := client.Post(url+path, "text/plain", strings.NewReader(body))
			require.NoError(t, err)
			defer resp.Body.Close()
			echo, err := io.ReadAll(resp.Body)
			require.NoError(t, err)
			require.True(t, body == string(echo))
		}
		post("/orders/1", "ann")
		post("/orders/1", "bob")
		post("/orders/2", "ann")
		post("/orders/1?dry", "ann")
		post("/orders/1", "ann")
		require.Equal(t, "abcda", h.contents())
		post("/orders/1", large)
	}
}

func TestErrorOfABodyReachesTheTransport(t *testing.T) {
	req, err := http.NewRequest("POST", "/orders", strings.NewReader("ann"))
	require.NoError(t, err)
	req.Body = io.NopCloser(iotest.TimeoutReader(req.Body)) // only its second read fails
	_, err = external.RoundTripper(start(t).p, "api", transportFunc(func(req *http.Request) (*http.Response, error) {
		_, err := io.ReadAll(req.Body)
		return nil, errors.Join(err, req.Body.Close())
	})).RoundTrip(req)
	require.ErrorIs(t, err, iotest.ErrTimeout)
}
