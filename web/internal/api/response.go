package api

import (
	"bufio"
	"errors"
	"net/http"
	"strings"

	"github.com/fakekafka/fakekafka/internal/core"
)

// endpoint returns a value to send as JSON, a document, or nil for no content. An error has status
// 400 unless it comes from withStatus.
type endpoint func(*http.Request) (any, error)

type object = map[string]any

// document is a response that is not JSON.
type document struct {
	contentType string
	content     []byte
}

type statusError struct {
	error
	status int
}

// withStatus gives an error an HTTP status. It returns nil for nil.
func withStatus(status int, err error) error {
	if err == nil {
		return nil
	}
	return statusError{err, status}
}

func notFound(err error) error { return withStatus(http.StatusNotFound, err) }
func conflict(err error) error { return withStatus(http.StatusConflict, err) }

func (e endpoint) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	switch result, err := e(r); {
	case err != nil:
		failure := statusError{status: http.StatusBadRequest}
		errors.As(err, &failure)
		body := object{"error": strings.TrimPrefix(err.Error(), "fakekafka: ")}
		if core.IsPartialWrite(err) { // after a 5xx status, clients would send the records again
			body["partial"] = true
		}
		respond(w, failure.status, body)
	case result == nil:
		w.WriteHeader(http.StatusNoContent)
	default:
		respond(w, http.StatusOK, result)
	}
}

func respond(w http.ResponseWriter, status int, result any) {
	d, ok := result.(document)
	if !ok {
		respondJSON(w, status, result)
		return
	}
	w.Header().Set("Content-Type", d.contentType)
	if strings.HasPrefix(d.contentType, "text/html") {
		w.Header().Set("Content-Disposition", "attachment") // its inline script may not run on this origin
	}
	w.WriteHeader(status)
	_, _ = w.Write(d.content)
}

// respondJSON streams a result.
func respondJSON(w http.ResponseWriter, status int, result any) {
	w.Header().Set("Content-Type", "application/json")
	body := &responseBody{w: w, status: status}
	j := jsonWriter{out: bufio.NewWriterSize(body, 32<<10)}
	j.value(result)
	switch j.text("\n"); {
	case j.err == nil:
		_ = j.out.Flush() // the client may have gone
	case body.started:
		panic(http.ErrAbortHandler) // so that the client does not take the response for complete
	default:
		respondJSON(w, http.StatusInternalServerError, object{"error": j.err.Error()})
	}
}

// responseBody sends the status with its first bytes.
type responseBody struct {
	w       http.ResponseWriter
	status  int
	started bool
}

func (b *responseBody) Write(p []byte) (int, error) {
	if !b.started {
		b.started = true
		b.w.WriteHeader(b.status)
	}
	return b.w.Write(p)
}

// convert maps a slice. The result is not nil, so that it is a JSON array.
func convert[T, U any](in []T, f func(T) U) []U {
	out := make([]U, len(in))
	for i, v := range in {
		out[i] = f(v)
	}
	return out
}

// partitionMap lists partitions by topic.
type partitionMap = map[string][]int32

// nonEmpty returns the topics that have partitions. The result is not nil.
func nonEmpty(in partitionMap) partitionMap {
	out := partitionMap{}
	for topic, partitions := range in {
		if len(partitions) > 0 {
			out[topic] = partitions
		}
	}
	return out
}
