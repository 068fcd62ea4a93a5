package members

import "time"

// Displace records that the live members must find their coordinator again.
func (g *Group) Displace(wall time.Time, sh Shard) {
	for id := range g.joined {
		if sh.HasMember(g.id, id) {
			g.DisplaceMember(wall, id)
		}
	}
}

// DisplaceMember is Displace for one member.
func (g *Group) DisplaceMember(wall time.Time, member string) {
	if r := g.joined[member]; r.status(wall) != Silent && r.isPaced() {
		r.pace.displaced = wall
	}
}

// ExpectReconnects gives the disconnected members of the selected clients time to reconnect.
func (g *Group) ExpectReconnects(wall time.Time, selects func(*Client) bool) {
	for _, r := range g.joined {
		if r.isPaced() && selects(r.client) && (!r.client.Link().Open || r.client.Abandoned()) {
			r.pace.displaced = wall
		}
	}
}
