package stepname

import (
	"math"
	"net/url"
	"regexp"
	"strconv"
	"strings"
)

// maxSegments is how many segments of a path a name includes.
const maxSegments = 6

// fixedSegment matches the path segments that are unlikely to be IDs: lowercase words, short
// mixed-case words, and API versions.
var fixedSegment = regexp.MustCompile(`^([a-z_.:-]{2,32}|[A-Za-z_.:-]{2,19}|v[0-9]{1,2}((alpha|beta)[0-9]?)?|oauth2)$`)

// HTTP returns the name of a request, such as "POST /orders/{id}/refunds". The path has no query.
func HTTP(method, path string) string {
	var segments []string
	for segment := range strings.SplitSeq(path, "/") {
		if segment == "" {
			continue
		}
		if len(segments) == maxSegments {
			break
		}
		if !fixedSegment.MatchString(segment) {
			segment = "{id}"
		}
		segments = append(segments, segment)
	}
	return clean(method) + " /" + strings.Join(segments, "/")
}

// httpStream follows the requests or a response of HTTP/1.
type httpStream struct {
	*Stream
	length    int64
	chunked   bool
	omitsBody bool   // whatever the headers say
	end       func() // reads what follows the message
}

var requestLine = regexp.MustCompile(`^([A-Z-]+) (\S+) HTTP/1\.[01]$`)

func (h *httpStream) request(line string) {
	if line == "" {
		h.readLine(h.request)
		return
	}
	match := requestLine.FindStringSubmatch(line)
	if match == nil {
		h.giveUp()
		return
	}
	path := ""
	if target, err := url.ParseRequestURI(match[2]); err == nil {
		path = target.EscapedPath()
	}
	h.found(HTTP(match[1], path))
	h.expect(followHTTP)
	h.isHead = match[1] == "HEAD"
	h.length, h.chunked = 0, false
	h.end = func() { h.readLine(h.request) }
	h.readLine(h.header)
}

var statusLine = regexp.MustCompile(`^HTTP/1\.[01] (\d{3})`)

// followHTTP reads a response.
func followHTTP(c *Conversation) {
	c.responses.readLine(func(line string) {
		h := &httpStream{Stream: &c.responses, end: c.complete}
		switch match := statusLine.FindStringSubmatch(line); {
		case match == nil || match[1] == "101": // another protocol follows
			h.giveUp()
			return
		case match[1] < "200": // the final response follows
			h.end = func() { followHTTP(c) }
		case c.requests.isHead || match[1] == "204" || match[1] == "304":
			h.omitsBody = true
		default:
			h.length = math.MaxInt64 // without a header for it, the body ends with the connection
		}
		h.readLine(h.header)
	})
}

func (h *httpStream) header(line string) {
	key, value, _ := strings.Cut(strings.ToLower(line), ":")
	switch {
	case line == "" && h.chunked:
		h.readLine(h.chunk)
		return
	case line == "":
		h.skip = h.length
		h.end()
		return
	case h.omitsBody:
	case key == "transfer-encoding":
		h.chunked = true
	case key == "content-length":
		h.length, _ = strconv.ParseInt(strings.TrimSpace(value), 10, 64)
	}
	h.readLine(h.header)
}

func (h *httpStream) chunk(line string) {
	digits, _, _ := strings.Cut(line, ";")
	switch size, err := strconv.ParseUint(strings.TrimSpace(digits), 16, 62); {
	case err != nil:
		h.giveUp()
	case size == 0: // trailers follow, in the format of headers
		h.length, h.chunked = 0, false
		h.readLine(h.header)
	default:
		h.skip = int64(size) + 2
		h.readLine(h.chunk)
	}
}
