//go:build !nonlinux

package web_test

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/porttest"
	"github.com/fakekafka/fakekafka/web"
)

func TestCrashedInstancesKeepTheirLatestPorts(t *testing.T) {
	k := fakekafka.Start(t)
	handler, err := web.NewHandler(k)
	require.NoError(t, err)
	post := func(path string) []byte {
		w := httptest.NewRecorder()
		r := httptest.NewRequest(http.MethodPost, "http://localhost/api/v1/instances/"+path, nil)
		r.RemoteAddr = "127.0.0.1:1"
		r.Header.Set("Content-Type", "application/json")
		handler.ServeHTTP(w, r)
		require.Less(t, w.Code, 300, w.Body)
		return w.Body.Bytes()
	}
	var addrs []string
	for range 257 {
		var instance struct{ Bootstrap string }
		require.NoError(t, json.Unmarshal(post("worker"), &instance))
		addrs = append(addrs, instance.Bootstrap)
		post("worker/crash")
	}
	require.False(t, porttest.Kept(t, addrs[0]), "beyond the limit")
	require.True(t, porttest.Kept(t, addrs[255]), "after a restart")
	require.True(t, porttest.Kept(t, addrs[256]))
	k.Close()
	require.False(t, porttest.Kept(t, addrs[256]))
}
