package stepname

import "strings"

// redisReplies follows a server's side of RESP 2 or 3. Besides one reply to each command, a server
// sends messages at any time. A command such as SUBSCRIBE has no reply if it succeeds, but one such
// message for each channel.
type redisReplies struct {
	c             *Conversation
	completed     int64          // commands
	subscriptions []subscription // the incomplete ones, oldest first
	hasSubscribed bool           // in RESP 2, an array may then be a message

	// These fields describe the current reply or message.
	left   int64  // values, including the elements of the aggregates so far
	kind   string // the first byte of its value; "" while only attributes have come
	name   string // its first element, if it may be a message
	needed int64  // the value of left at which that element begins, or 0
}

// A subscription is a command that subscribes or unsubscribes.
type subscription struct {
	number   int64  // of the commands before it
	name     string // of its confirmations
	channels int64  // that have yet to be confirmed
}

// noteCommand takes the latest command's verb, and its number of arguments.
func (r *redisReplies) noteCommand(verb string, arguments int64) {
	if name := strings.ToLower(verb); isConfirmation(name) {
		number := r.completed + int64(r.c.pending) - 1
		r.subscriptions = append(r.subscriptions, subscription{number: number, name: name, channels: arguments})
		r.hasSubscribed = true
	}
}

func isConfirmation(name string) bool {
	switch name {
	case "subscribe", "psubscribe", "ssubscribe", "unsubscribe", "punsubscribe", "sunsubscribe":
		return true
	}
	return false
}

func followRedis(c *Conversation) {
	r := &c.redis
	r.c, r.left, r.kind, r.name, r.needed = c, 1, "", "", 0
	c.responses.readLine(r.value)
}

// value takes the first line of a value.
func (r *redisReplies) value(line string) {
	kind := line[:min(len(line), 1)]
	size, hasSize := respLength(line, kind) // a null has none
	isName := r.left == r.needed
	r.needed = 0
	if r.kind == "" && r.left == 1 && kind != "|" {
		r.kind, r.needed = kind, size
	}
	r.left--
	switch {
	case !hasSize:
	case kind == "$" && isName && size <= maxWord && r.mayBeMessage():
		r.c.responses.read(int(size), func(name []byte) {
			r.name, r.c.responses.skip = string(name), 2
			r.next()
		})
		return
	case kind == "$" || kind == "=" || kind == "!":
		r.c.responses.skip = size + 2
	case kind == "*" || kind == "~" || kind == ">":
		r.left += size
	case kind == "%":
		r.left += 2 * size
	case kind == "|": // attributes precede a value
		r.left += 2*size + 1
	}
	r.next()
}

func (r *redisReplies) mayBeMessage() bool {
	return r.kind == ">" || (r.kind == "*" && r.hasSubscribed)
}

func (r *redisReplies) isMessage() bool {
	isPublished := r.name == "message" || r.name == "pmessage" || r.name == "smessage"
	return r.kind == ">" || isPublished || isConfirmation(r.name)
}

func (r *redisReplies) next() {
	if r.left > 0 {
		r.c.responses.readLine(r.value)
		return
	}
	var current *subscription
	if len(r.subscriptions) > 0 && r.subscriptions[0].number <= r.completed {
		current = &r.subscriptions[0]
	}
	isConfirmed := false
	if current != nil && current.name == r.name {
		current.channels-- // without channels, the number of confirmations is unknown, and the first counts
		isConfirmed = current.channels <= 0
	}
	if (r.isMessage() && !isConfirmed) || r.c.pending == 0 {
		followRedis(r.c)
		return
	}
	if current != nil {
		r.subscriptions = r.subscriptions[1:]
	}
	r.completed++
	r.c.complete()
}
