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
	if r.conversation != nil {
		r.conversation.redis.noteCommand(verb, r.arguments)
	}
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
