package api

import (
	"context"
	"net"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// askForInstance calls the handler as if a peer had sent a request to the local address 192.0.2.2.
func askForInstance(k *fakekafka.Cluster, peer string) *httptest.ResponseRecorder {
	handler, _ := New(k)
	ctx := context.WithValue(context.Background(), http.LocalAddrContextKey, &net.TCPAddr{IP: net.ParseIP("192.0.2.2")})
	r, w := httptest.NewRequestWithContext(ctx, http.MethodPost, "/api/v1/instances/a", nil), httptest.NewRecorder()
	r.RemoteAddr = peer
	handler.ServeHTTP(w, r)
	return w
}

func TestInstanceIsRejectedIfItsAddressIsUnreachable(t *testing.T) {
	for _, peer := range []string{"127.0.0.1:1", "[::1]:1", "192.0.2.2:1"} {
		require.Equal(t, http.StatusOK, askForInstance(fakekafka.Start(t), peer).Code, peer)
	}
	w := askForInstance(fakekafka.Start(t), "192.0.2.1:1")
	require.Equal(t, http.StatusConflict, w.Code)
	require.Contains(t, w.Body.String(), "127.0.0.1, which 192.0.2.1 cannot reach")

	w = askForInstance(fakekafka.Start(t, fakekafka.InMemoryNetwork()), "127.0.0.1:1")
	require.Equal(t, http.StatusConflict, w.Code)
	require.Contains(t, w.Body.String(), "in-memory network")
}

func TestInstanceCannotTakeTheNameOfAProcess(t *testing.T) {
	k, err := fakekafka.New()
	require.NoError(t, err)
	defer k.Close()
	k.Go("a", func(ctx context.Context, _ *fakekafka.Process) error {
		<-ctx.Done()
		return nil
	})
	w := askForInstance(k, "127.0.0.1:1")
	require.Equal(t, http.StatusConflict, w.Code)
	require.Contains(t, w.Body.String(), "already running")
}
