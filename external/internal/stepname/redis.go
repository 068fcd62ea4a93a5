package stepname

import (
	"strconv"
	"strings"
)

// redisStream follows commands in RESP, where each is an array of bulk strings.
type redisStream struct {
	*Stream
	arguments int64 // that remain in the current command
	queuing   bool  // between MULTI and EXEC, where commands have no effect yet
}

func (r *redisStream) command(line string) {
	count, ok := respLength(line, "*")
	if !ok || count == 0 {
		r.giveUp()
		return
	}
	r.expect(followRedis)
	r.arguments = count - 1
	r.readLine(func(line string) {
		size, ok := respLength(line, "$")
		if !ok || size > maxWord {
			r.giveUp()
			return
		}
		r.read(int(size), func(verb []byte) {
			r.verb(strings.ToUpper(string(verb)))
			r.skip = 2
			r.next()
		})
	})
}

func (r *redisStream) verb(verb string) {
	switch verb {
	case "HELLO", "AUTH", "PING", "CLIENT", "SELECT", "QUIT", "INFO", "COMMAND", "READONLY", "WATCH", "UNWATCH":
	case "MULTI":
		r.queuing = true
	case "DISCARD", "RESET":
		r.queuing = false
	default:
		if r.queuing = r.queuing && verb != "EXEC"; !r.queuing {
			r.found(clean(verb))
		}
	}
}

func (r *redisStream) next() {
	if r.arguments == 0 {
		r.readLine(r.command)
		return
	}
	r.arguments--
	r.readLine(func(line string) {
		size, ok := respLength(line, "$")
		if !ok {
			r.giveUp()
			return
		}
		r.skip = size + 2
		r.next()
	})
}

func respLength(line, prefix string) (int64, bool) {
	digits, ok := strings.CutPrefix(line, prefix)
	n, err := strconv.ParseUint(digits, 10, 62)
	return int64(n), ok && err == nil
}

// followRedis reads a reply in RESP 2 or 3. It counts a message that the server pushes as one too,
// because that is the reply to SUBSCRIBE.
func followRedis(c *Conversation) {
	left := int64(1) // values, including the elements of the aggregates so far
	var value func(line string)
	value = func(line string) {
		kind := line[:min(len(line), 1)]
		size, hasSize := respLength(line, kind) // a null has none
		switch {
		case !hasSize:
		case kind == "$" || kind == "=" || kind == "!":
			c.responses.skip = size + 2
		case kind == "*" || kind == "~" || kind == ">":
			left += size
		case kind == "%":
			left += 2 * size
		case kind == "|": // attributes precede a value
			left += 2*size + 1
		}
		left--
		if left > 0 {
			c.responses.readLine(value)
		} else {
			c.complete()
		}
	}
	c.responses.readLine(value)
}
