package coordinator

import "github.com/fakekafka/fakekafka/internal/broker/transport"

// OwnerOf returns the supervised process of a member's current client, or nil. It runs on the loop.
func (co *Groups) OwnerOf(group, member string) *transport.Owner {
	if c, ok := co.clients[memberKey{group, member}].(*connClient); ok {
		return c.conn.Owner
	}
	return nil
}
