package stepname

import (
	"bytes"
	"strings"
)

// Stream follows the bytes that a client sends on one connection. It recognizes PostgreSQL, Redis
// and HTTP/1, wherever the bytes are split, and keeps at most maxHead of them.
//
// A protocol is a chain of callbacks. Each handles one piece and calls read or readLine for the next.
type Stream struct {
	skip   int64        // bytes to ignore before the next piece
	size   int          // the size of the next piece, or untilNewline
	handle func([]byte) // receives the next piece; nil if the protocol is unknown
	piece  []byte
	name   string
	begun  bool

	conversation *Conversation // nil unless the responses are followed too
	isHead       bool          // the latest request has the HTTP method HEAD
}

const untilNewline = -1

// Feed takes the client's next bytes and returns the name of the first step that they reveal, or "".
// The server cannot have acted on that request without these bytes. known is false once the stream
// has turned out to follow none of the protocols.
func (s *Stream) Feed(data []byte) (name string, known bool) {
	s.name = ""
	for len(data) > 0 && (!s.begun || s.handle != nil) {
		if s.skip > 0 {
			n := min(s.skip, int64(len(data)))
			s.skip, data = s.skip-n, data[n:]
			continue
		}
		if !s.begun {
			s.detect(data[0])
			continue
		}
		var complete bool
		if data, complete = s.collect(data); complete {
			piece := s.piece
			s.piece = s.piece[:0]
			s.handle(piece)
		}
	}
	return s.name, !s.begun || s.handle != nil
}

func (s *Stream) detect(first byte) {
	s.begun = true
	switch {
	case first == 0:
		s.read(8, (&postgresStream{Stream: s}).startup)
	case first == '*':
		s.readLine((&redisStream{Stream: s}).command)
	case 'A' <= first && first <= 'Z':
		s.readLine((&httpStream{Stream: s}).request)
	default:
		s.giveUp()
	}
}

// collect moves bytes to the current piece and returns the others.
func (s *Stream) collect(data []byte) (rest []byte, complete bool) {
	if s.size != untilNewline {
		n := min(s.size-len(s.piece), len(data))
		s.piece = append(s.piece, data[:n]...)
		return data[n:], len(s.piece) == s.size
	}
	line, rest, complete := bytes.Cut(data, []byte("\n"))
	if bytes.ContainsFunc(line, func(r rune) bool { return r < '\t' }) { // a binary protocol
		s.giveUp()
		return nil, false
	}
	s.piece = append(s.piece, line[:min(len(line), maxHead-len(s.piece))]...)
	return rest, complete
}

// read passes the next size bytes to handle. The size is at most maxHead.
func (s *Stream) read(size int, handle func([]byte)) {
	if s.size, s.handle = size, handle; size == 0 {
		handle(nil)
	}
}

func (s *Stream) readLine(handle func(string)) {
	s.read(untilNewline, func(line []byte) { handle(strings.TrimSuffix(string(line), "\r")) })
}

func (s *Stream) found(name string) {
	if s.name == "" {
		s.name = name
	}
}

// expect notes a request. follow makes the server's Stream read the response.
func (s *Stream) expect(follow func(*Conversation)) {
	if s.conversation != nil {
		s.conversation.expect(follow)
	}
}

func (s *Stream) giveUp() { s.handle = nil }
