package standin

import (
	"crypto/tls"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"time"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/core"
)

// serveHTTP serves a handler on a port of localhost, or on a free one if port is 0, until stop is
// called.
func (c *Container) serveHTTP(port uint16, h http.Handler) (bound uint16, stop func(), err error) {
	config, log := c.server.TLS, c.logger()
	sockets, keep, err := listenBeside(c.server.Cluster, port, log)
	if err != nil {
		return 0, nil, err
	}
	server := &http.Server{Handler: localOnly(h), ReadHeaderTimeout: time.Minute, ErrorLog: slog.NewLogLogger(log.Handler(), slog.LevelWarn)}
	var serving sync.WaitGroup
	for _, socket := range sockets {
		if config != nil {
			socket = tls.NewListener(socket, config)
		}
		serving.Go(func() { _ = server.Serve(socket) })
	}
	return portOf(sockets[0].Addr().String()), func() {
		keep()
		_ = server.Close()
		serving.Wait()
	}, nil
}

// listenBeside opens sockets as a broker with the option DualStack does, for a server that stops and
// starts with a cluster. Call keep before closing the sockets. The cluster then holds a port that the
// user has not chosen, as it does for its brokers.
func listenBeside(k *fakekafka.Cluster, port uint16, log *slog.Logger) (sockets []net.Listener, keep func(), err error) {
	sockets, err = transport.DualStack{Log: log}.Sockets(fmt.Sprintf("127.0.0.1:%d", port))
	if err != nil {
		return nil, nil, err
	}
	keeper := &core.Of(k).Embedded().Servers.Ports
	if port == 0 {
		keeper.Adopt(int32(sockets[0].Addr().(*net.TCPAddr).Port))
	} else {
		keeper.Reopened(int32(port))
	}
	return sockets, func() {
		for _, socket := range sockets {
			keeper.Keep(socket.(*net.TCPListener))
		}
	}, nil
}

// localOnly keeps web sites from reaching a handler through the user's browser.
func localOnly(h http.Handler) http.Handler {
	return http.NewCrossOriginProtection().Handler(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if host := (&url.URL{Host: r.Host}).Hostname(); !strings.EqualFold(host, Host) && !net.ParseIP(host).IsLoopback() {
			http.Error(w, "use the host name localhost", http.StatusForbidden)
			return
		}
		h.ServeHTTP(w, r)
	}))
}
