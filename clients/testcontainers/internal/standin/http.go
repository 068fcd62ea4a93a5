package standin

import (
	"crypto/tls"
	"io"
	"log"
	"net"
	"net/http"
	"net/url"
	"strings"
	"time"
)

// serveHTTP serves a handler on a loopback port, or on a free one if port is 0, until stop is called.
func serveHTTP(port uint16, h http.Handler, config *tls.Config, errorLog io.Writer) (bound uint16, stop func(), err error) {
	listener, err := net.Listen("tcp", loopback(port))
	if err != nil {
		return 0, nil, err
	}
	if config != nil {
		listener = tls.NewListener(listener, config)
	}
	server := &http.Server{Handler: localOnly(h), ReadHeaderTimeout: time.Minute, ErrorLog: log.New(errorLog, "", 0)}
	done := make(chan struct{})
	go func() {
		defer close(done)
		_ = server.Serve(listener)
	}()
	return portOf(listener.Addr().String()), func() {
		_ = server.Close()
		<-done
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
