package external

import (
	"bytes"
	"crypto/sha256"
	"database/sql/driver"
	"encoding/binary"
	"fmt"
	"io"
	"net/http"
	"reflect"
	"regexp"
	"runtime"
	"strconv"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core"
)

// A search tells the calls of one name apart by a hash of their content. The content leaves out what
// usually differs between runs, such as addresses, headers and times.

// maxContent bounds the bytes of one body or argument that are examined.
const maxContent = 64 << 10

// describe returns the call that the current goroutine makes. Outside a search it does nothing.
func describe(p *fakekafka.Process, content func() uint32) core.Call {
	if !core.InRun(p) {
		return core.Call{}
	}
	return core.Call{Content: content(), Lane: goroutineID()}
}

func goroutineID() uint64 {
	var buf [32]byte
	text := bytes.TrimPrefix(buf[:runtime.Stack(buf[:], false)], []byte("goroutine "))
	text, _, _ = bytes.Cut(text, []byte(" "))
	id, _ := strconv.ParseUint(string(text), 10, 64)
	return id
}

// hash never returns 0. Replay strings contain its results, so a change makes them fall back to the
// order of arrival.
func hash(parts ...[]byte) uint32 {
	h := sha256.New()
	for _, part := range parts {
		part = part[:min(len(part), maxContent)]
		fmt.Fprintf(h, "%d:%s", len(part), part)
	}
	return max(1, binary.BigEndian.Uint32(h.Sum(nil))>>(32-core.ContentBits))
}

// requestContent hashes the path, the query and the start of a body that is in memory. It replaces
// the request's body with one that has the same bytes. It does not call GetBody, whose result may
// share its position with the body.
func requestContent(req *http.Request) uint32 {
	var start []byte
	if b := req.Body; b != nil && req.GetBody != nil && req.ContentLength > 0 {
		var err error
		start, err = io.ReadAll(io.LimitReader(b, maxContent))
		var rest io.Reader = b
		if err != nil {
			rest = failedReader{err}
		}
		req.Body = struct {
			io.Reader
			io.Closer
		}{io.MultiReader(bytes.NewReader(start), rest), b}
	}
	return hash([]byte(req.URL.RequestURI()), start)
}

type failedReader struct{ err error }

func (r failedReader) Read([]byte) (int, error) { return 0, r.err }

// statement is one execution of an SQL statement.
type statement struct {
	query string
	args  []driver.NamedValue
}

// content hashes the arguments. It uses the text only if there are none, because the text may name
// a schema of one run.
func (s *statement) content() uint32 {
	if len(s.args) == 0 {
		return hash([]byte(s.query))
	}
	parts := make([][]byte, len(s.args))
	for i, arg := range s.args {
		parts[i] = plainValue(arg.Value)
	}
	return hash(parts...)
}

// plainValue returns the text of a number, string or sequence of bytes, and nil for other values. A
// driver may accept any type, so plainValue calls none of its methods.
func plainValue(arg any) []byte {
	switch v := reflect.Indirect(reflect.ValueOf(arg)); {
	case v.Kind() == reflect.String:
		return []byte(v.String()[:min(v.Len(), maxContent)])
	case v.Kind() == reflect.Bool:
		return fmt.Append(nil, v.Bool())
	case v.CanInt():
		return fmt.Append(nil, v.Int())
	case v.CanUint():
		return fmt.Append(nil, v.Uint())
	case v.CanFloat():
		return fmt.Append(nil, v.Float())
	case (v.Kind() == reflect.Slice || v.Kind() == reflect.Array) && v.Type().Elem().Kind() == reflect.Uint8:
		text := make([]byte, min(v.Len(), maxContent))
		for i := range text {
			text[i] = byte(v.Index(i).Uint())
		}
		return text
	}
	return nil
}

var (
	requestLine = regexp.MustCompile(`^[A-Z-]+ \S+ HTTP/1\.[01]\r\n`)
	bodyHeader  = regexp.MustCompile(`(?i)\r\n(content-length: *[1-9]|transfer-encoding:)`)
)

// exchangeContent hashes the bytes that begin an exchange. Of an HTTP request it leaves out the
// headers, which have the proxy's port. It returns 0 if the body has yet to arrive, because a proxy
// must not wait for it.
func exchangeContent(data []byte) uint32 {
	line := requestLine.Find(data)
	if line == nil {
		return hash(data)
	}
	head, body, complete := bytes.Cut(data, []byte("\r\n\r\n"))
	if !complete || len(body) == 0 && bodyHeader.Match(head) {
		return 0
	}
	return hash(line, body)
}
