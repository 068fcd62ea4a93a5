package external

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"

	"github.com/fakekafka/fakekafka/external/internal/stepname"
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/run/faketime"
)

// RoundTripper wraps next, or [http.DefaultTransport] if next is nil, so that each request is a step.
// The step lasts until the response's header has arrived. Its name has the method and the path, in
// which segments that look like IDs are replaced: "payments POST /charges/{id}/refunds".
//
// When the incarnation crashes or exits, its requests are canceled and later ones fail. If p is nil
// or name is empty, every request fails.
//
// If a request's context ends while a search holds the request, the error matches both
// [context.Cause] and the context's Err.
//
// An ID made only of letters, such as "alice", looks like a word and gets its own name.
func RoundTripper(p *fakekafka.Process, name string, next http.RoundTripper) http.RoundTripper {
	if next == nil {
		next = http.DefaultTransport
	}
	return &roundTripper{p, name, next}
}

type roundTripper struct {
	p    *fakekafka.Process
	name string
	next http.RoundTripper
}

func (t *roundTripper) RoundTrip(req *http.Request) (*http.Response, error) {
	sent := false
	defer func() {
		if !sent && req.Body != nil {
			_ = req.Body.Close()
		}
	}()
	if err := usable(t.p, t.name); err != nil {
		faketime.Latency()
		return nil, fmt.Errorf("external: RoundTripper %q: %w", t.name, err)
	}
	if req.URL == nil {
		return nil, fmt.Errorf("external: RoundTripper %q: the request has no URL", t.name)
	}
	ctx, cancel := within(t.p.Context(), req.Context())
	name := t.name + " " + stepname.HTTP(cmp.Or(req.Method, http.MethodGet), req.URL.EscapedPath())
	var resp *http.Response
	out := req.WithContext(ctx)
	call := describe(t.p, func() uint32 { return requestContent(out) })
	transport, isPlain := t.next.(*http.Transport)
	call.HTTP, call.HidesTimeout = true, !isPlain || transport == nil || transport.ResponseHeaderTimeout > 0
	_, err := step(ctx, t.p, name, call, func() (err error) {
		sent = true
		defer core.AwaitServer(t.p, name)()
		resp, err = t.next.RoundTrip(out)
		return err
	})
	if !sent {
		err = withCause(ctx, err)
	}
	if errors.Is(err, core.ErrUnavailable) {
		resp, err = unavailable(req), nil
	}
	if err != nil || resp == nil {
		if resp != nil && resp.Body != nil {
			_ = resp.Body.Close()
		}
		cancel()
		return nil, err
	}
	resp.Request = req
	switch b := resp.Body.(type) {
	case nil:
		cancel()
	case io.ReadWriteCloser: // an upgraded connection, which the context no longer controls
		stop := context.AfterFunc(t.p.Context(), func() { _ = b.Close() })
		resp.Body = upgradedBody{body{b, func() { stop(); cancel() }, t}, b}
	default:
		resp.Body = body{b, cancel, t}
	}
	return resp, nil
}

// CloseIdleConnections serves the method of [http.Client] that has the same name.
func (t *roundTripper) CloseIdleConnections() {
	if next, ok := t.next.(interface{ CloseIdleConnections() }); ok {
		next.CloseIdleConnections()
	}
}

// body releases the context of its request when it is closed.
type body struct {
	io.ReadCloser
	cancel context.CancelFunc
	from   *roundTripper
}

func (b body) Read(p []byte) (int, error) {
	defer core.AwaitServer(b.from.p, b.from.name)()
	return b.ReadCloser.Read(p)
}

func (b body) Close() error {
	defer b.cancel()
	return b.ReadCloser.Close()
}

type upgradedBody struct {
	body
	io.Writer
}
