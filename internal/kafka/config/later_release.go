package config

import (
	"fmt"

	"github.com/fakekafka/fakekafka/internal/kafka/release"
)

// laterReleaseHint returns a clause that names a release with a config that this one lacks, or "".
// It prefers the default release to the newest.
func (c *Catalog) laterReleaseHint(kind func(*Catalog) *defs, name string) string {
	newest := release.Newest()
	if kind(c).byName[name] != nil || kind(For(newest)).byName[name] == nil {
		return ""
	}
	var later *release.Release // the default release
	if kind(For(later)).byName[name] == nil {
		later = newest
	}
	return "; a later release has it: select version " + later.String()
}

// ExplainGroupError completes Kafka's error for a group config from the user, if only a later
// release has the config. Requests from clients get the error unchanged.
func (c *Catalog) ExplainGroupError(name string, err error) error {
	if hint := c.laterReleaseHint((*Catalog).groups, name); hint != "" {
		return fmt.Errorf("%w%s", err, hint)
	}
	return err
}
