package dockerimage

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestSupportFor(t *testing.T) {
	for _, c := range []struct {
		version, name, value string
		want                 Support
	}{
		{"", "num.partitions", "3", Implemented},
		{"", "num.partitions", "many", Implemented},
		{"", "listener.name.host.plain.sasl.jaas.config", "text", Implemented},
		{"", "num.io.threads", "2", Tuning},
		{"", "max.connection.creation.rate", "1", Missing},
		{"", "heap.opts", "-Xmx1G", Unknown},
		{"4.3", "group.share.max.size", "10", Implemented},
		{"3.6", "group.share.max.size", "10", Unknown},
	} {
		assert.Equal(t, c.want, SupportFor(c.version, c.name, c.value), "%+v", c)
	}
}
