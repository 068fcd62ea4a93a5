package stepname

import (
	"bytes"
	"encoding/binary"
)

// The codes that take the place of the protocol version in a connection's first message.
const (
	cancelRequest = 1234<<16 | 5678
	sslRequest    = 1234<<16 | 5679
	gssRequest    = 1234<<16 | 5680
)

// maxPrepared limits the statements, and the portals, that are remembered for a connection.
const maxPrepared = 4096

// postgresStream follows the frontend messages of PostgreSQL's protocol 3.
type postgresStream struct {
	*Stream
	statements, portals prepared
}

func (p *postgresStream) startup(head []byte) {
	length, code := binary.BigEndian.Uint32(head), binary.BigEndian.Uint32(head[4:])
	switch {
	case length == 8 && (code == sslRequest || code == gssRequest):
		p.begun = false // encrypted bytes follow, or a startup message if the server declines
	case length > 8 && length <= 10000 && (code>>16 == 3 || code == cancelRequest):
		p.expect(followPostgres)
		p.statements, p.portals = prepared{}, prepared{}
		p.skip = int64(length) - 8
		p.read(5, p.header)
	default:
		p.giveUp()
	}
}

func (p *postgresStream) header(head []byte) {
	kind, length := head[0], int64(binary.BigEndian.Uint32(head[1:]))-4
	if length < 0 {
		p.giveUp()
		return
	}
	p.read(int(min(length, maxHead)), func(body []byte) {
		p.message(kind, body)
		p.skip = length - int64(len(body))
		p.read(5, p.header)
	})
}

func (p *postgresStream) message(kind byte, body []byte) {
	first, rest, _ := bytes.Cut(body, []byte{0})
	second, _, _ := bytes.Cut(rest, []byte{0})
	switch kind {
	case 'Q': // Query
		p.expect(followPostgres)
		p.found(SQL(string(first)))
	case 'P': // Parse
		p.statements.put(first, SQL(string(second)))
	case 'B': // Bind
		p.portals.put(first, p.statements.get(second))
	case 'E': // Execute
		p.found(p.portals.get(first))
	case 'C': // Close
		if name, ok := bytes.CutPrefix(first, []byte("S")); ok {
			delete(p.statements, preparedKey(name))
		}
	case 'c': // CopyDone, which makes the rows of a COPY take effect
		p.found("COPY done")
	case 'S': // Sync
		p.expect(followPostgres)
	case 'F': // FunctionCall
		p.expect(followPostgres)
		p.found("function call")
	}
}

// followPostgres reads the backend's messages up to ReadyForQuery.
func followPostgres(c *Conversation) {
	c.responses.read(5, func(head []byte) {
		c.responses.skip = int64(binary.BigEndian.Uint32(head[1:])) - 4
		if head[0] == 'Z' {
			c.complete()
		} else {
			followPostgres(c)
		}
	})
}

// prepared maps the names of statements or portals to the names of their steps.
type prepared map[string]string

// preparedKey truncates a name as the server does.
func preparedKey(name []byte) string { return string(name[:min(len(name), 63)]) }

func (m prepared) put(name []byte, step string) {
	key := preparedKey(name)
	if _, replaces := m[key]; !replaces && len(m) == maxPrepared {
		for other := range m {
			delete(m, other)
			break
		}
	}
	m[key] = step
}

func (m prepared) get(name []byte) string {
	if step, ok := m[preparedKey(name)]; ok {
		return step
	}
	return unknownStatement
}
