package broker

import (
	"time"
)

// Now is the broker's time.
func (c *Cluster) Now() time.Time { return c.Clock.Now() }
