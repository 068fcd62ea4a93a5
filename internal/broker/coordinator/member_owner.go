package coordinator

import "github.com/fakekafka/fakekafka/internal/broker/transport"

// OwnerOf returns the supervised process of a member's current client, or nil. It runs on the loop.
func (co *Groups) OwnerOf(group, member string) *transport.Owner {
	if c, ok := co.clients[memberKey{group, member}].(*connClient); ok {
		return c.conn.Owner
	}
	return nil
}

// MaySee reports whether a member's client may describe a topic, as a regex subscription requires.
// It runs on the loop.
func (co *Groups) MaySee(group, member, topic string) bool {
	c, ok := co.clients[memberKey{group, member}].(*connClient)
	return !ok || co.MayDescribe == nil || co.MayDescribe(c.subject, topic)
}
