package explorer

import "time"

// Isolated implements core.Console. A proxy, a setup or a check is evidence of a server or a file that
// all runs use.
func (c *console) Isolated() (cpu time.Duration, ok bool) {
	return childrenCPU(), len(c.s.Proxies) == 0 && c.s.Setup == "" && c.s.Check == ""
}
