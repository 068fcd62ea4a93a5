package members

import "slices"

// A library may use several connections for one member. franz-go joins on one, and commits on another.

// NoteSender records that a client has named a member in a request that does not make it the current one.
func (g *Group) NoteSender(member string, c *Client) {
	if r := g.joined[member]; r != nil && r.client != c && !slices.Contains(r.others, c) {
		r.addOther(c)
	}
}

// Connections returns the current client of a member, and then the others that have named it. It omits
// those that were closed before the member last used another connection.
func (g *Group) Connections(member string) []*Client {
	r := g.joined[member]
	if r == nil {
		return nil
	}
	return append([]*Client{r.client}, r.others...)
}

func (r *record) addOther(c *Client) {
	isObsolete := func(other *Client) bool { return other == c || other == r.client || !other.Link().Open }
	r.others = slices.DeleteFunc(r.others, isObsolete)
	if !c.Scripted && c.Link().Open {
		r.others = append(r.others, c)
	}
}

// link returns the Link of the record's client. A heartbeat that is held on another connection counts.
func (r *record) link() Link {
	link := r.client.Link()
	for _, c := range r.others {
		if other := c.Link(); other.Open && other.HeartbeatHeld {
			link.Held, link.HeartbeatHeld = true, true
		}
	}
	return link
}
