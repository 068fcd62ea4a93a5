package external

import (
	"bufio"
	"bytes"
	"io"
	"math"
	"net/http"
	"strconv"
	"strings"
	"time"
)

// requestTime is how long a proxy waits for the rest of a request that it does not forward.
const requestTime = time.Second

// errorPage is not JSON, because a load balancer does not know the error format of the API behind it.
const errorPage = "<html><body><h1>503 Service Unavailable</h1><p>Injected by fakekafka.</p></body></html>\n"

// unavailable returns the response of a load balancer that has no server. req may be nil.
func unavailable(req *http.Request) *http.Response {
	resp := &http.Response{
		Status: "503 Service Unavailable", StatusCode: http.StatusServiceUnavailable,
		Proto: "HTTP/1.1", ProtoMajor: 1, ProtoMinor: 1, Request: req,
		Header:        http.Header{"Content-Type": {"text/html"}, "Content-Length": {strconv.Itoa(len(errorPage))}},
		ContentLength: int64(len(errorPage)), Body: io.NopCloser(strings.NewReader(errorPage)),
	}
	if req != nil && req.Method == http.MethodHead {
		resp.Body = http.NoBody
	}
	return resp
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
