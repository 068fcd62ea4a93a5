package core

import "github.com/fakekafka/fakekafka/internal/core/schemas"

// EncoderFor prepares an encoder for a series of one topic's records. It pins the encoder and gives
// it the topic's size limit. A real cluster has no such limit, because the client may compress.
func (c *Cluster) EncoderFor(topic string, e schemas.Encoder) schemas.Encoder {
	if !c.IsReal() {
		if t := c.Embedded().Meta.Load().Topic(topic); t != nil {
			e.MaxMessageBytes = int(t.Configs.MaxMessageBytes)
		}
	}
	e.Audience = c.Options.Broker.Audience
	return e.Pinned()
}
