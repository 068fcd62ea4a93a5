package external

import (
	"bufio"
	"bytes"
	"io"
	"math"
	"net/http"
	"time"
)

// requestTime is how long a proxy waits for the rest of a request that it does not forward.
const requestTime = time.Second

// unavailable returns the response of a load balancer that has no server. req may be nil.
func unavailable(req *http.Request) *http.Response {
	return &http.Response{
		Status: "503 Service Unavailable", StatusCode: http.StatusServiceUnavailable,
		Proto: "HTTP/1.1", ProtoMajor: 1, ProtoMinor: 1,
		Header: http.Header{"Content-Length": {"0"}}, Body: http.NoBody, Request: req,
	}
}

// refuse responds with 503 to the request that begins with head, and ends the connection.
func (r *relay) refuse(head []byte) {
	// Some clients report a network error if the response comes while they still send.
	_ = r.client.SetReadDeadline(time.Now().Add(requestTime))
	limited := &io.LimitedReader{R: io.MultiReader(bytes.NewReader(head), r.client), N: http.DefaultMaxHeaderBytes}
	req, err := http.ReadRequest(bufio.NewReader(limited))
	if err == nil && req.Header.Get("Expect") == "" {
		limited.N = math.MaxInt64
		_, _ = io.Copy(io.Discard, req.Body)
	}
	resp := unavailable(req)
	resp.Close = true
	_ = resp.Write(r.client) // a client that is gone needs no response

	// A reset could discard the response, so the client closes first.
	_ = r.client.CloseWrite()
	_ = r.server.CloseWrite()
	_ = r.client.SetReadDeadline(time.Time{})
	_, _ = io.Copy(io.Discard, r.client)
	r.cut()
}
