package api

import (
	"errors"
	"net"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"time"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core"
)

func TestResetWaitsForABrokerThatIsBindingItsPort(t *testing.T) {
	var restarting, binding atomic.Bool
	entered, resetting := make(chan struct{}), make(chan struct{})
	k, err := fakekafka.New(fakekafka.ListenFunc(func(network, addr string) (net.Listener, error) {
		if !restarting.Load() {
			return net.Listen(network, addr)
		}
		binding.Store(true)
		defer binding.Store(false)
		close(entered)
		select {
		case <-resetting:
		case <-time.After(100 * time.Millisecond):
		}
		return nil, errors.New("the test needs no socket")
	}))
	if err != nil {
		t.Fatal(err)
	}
	defer k.Close()
	core.Of(k).Reset = func() (any, error) {
		if binding.Load() {
			t.Error("the reset began while the old cluster was binding a port")
		}
		close(resetting)
		return k, nil
	}
	handler, _ := New(k)
	post := func(path string) int {
		w := httptest.NewRecorder()
		handler.ServeHTTP(w, httptest.NewRequest(http.MethodPost, "/api/v1/"+path, nil))
		return w.Code
	}
	if status := post("brokers/1/stop"); status != http.StatusNoContent {
		t.Fatalf("stop: status %d", status)
	}
	restarting.Store(true)
	started := make(chan int, 1)
	go func() { started <- post("brokers/1/start") }()
	<-entered
	if status := post("reset"); status != http.StatusNoContent {
		t.Errorf("reset: status %d", status)
	}
	<-started
}
