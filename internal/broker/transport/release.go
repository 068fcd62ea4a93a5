package transport

import (
	"fmt"

	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// CheckRelease is the stage that rejects requests that are too new for the configured release.
func (ns *Servers) CheckRelease(r *Request, next Handler) (protocol.Response, error) {
	switch {
	case ns.release.Has(r.Key, r.Version):
		return next(r)
	case r.Key == wire.ApiVersions:
		return ns.apiVersionsUnsupported(), nil
	case ns.release.ExceedsCap(r.Key, r.Version):
		r.Conn().Diagnose(fmt.Sprintf("sent %s v%d, which fakekafka.MaxVersion rules out; lower the Kafka version that the client assumes, or raise the limit", r.Key, r.Version))
		return nil, NoResponse("the request is too new for MaxVersion")
	}
	r.Conn().Diagnose(fmt.Sprintf("sent %s v%d, which Kafka %s does not have; lower the Kafka version that the client assumes, or raise %s",
		r.Key, r.Version, ns.release, ns.Audience.Pick("fakekafka.Version (flag -kafka-version)", "-kafka-version")))
	return nil, NoResponse("the request is too new for Kafka %s", ns.release)
}

// parseHeader parses a frame's header. Releases before 4.0 accept the versions that 4.0 removed.
func (c *Conn) parseHeader(frame []byte) (body []byte, err error) {
	if c.server.set.release.ServesLegacy() {
		return c.header.ParseWithLegacy(frame)
	}
	return c.header.Parse(frame)
}

// headerError returns the error that closes the connection because of a header. It adds a diagnosis
// if the request is too old.
func (c *Conn) headerError(err error) error {
	h, release := &c.header, c.server.set.release
	if !release.Before(4, 0) || !wire.OldMessageFormat(h.Key, h.Version) {
		if advice := remedy(err); advice != "" {
			c.noteRejection("was disconnected: " + err.Error() + advice) // end logs the error
		}
		return badInput{err}
	}
	c.Diagnose(fmt.Sprintf("sent %s v%d, which uses message format v0 or v1; Kafka %s supports these formats, but fakekafka does not; %s",
		h.Key, h.Version, release, RaiseClientVersion))
	return NoResponse("the request uses message format v0 or v1")
}

// RaiseClientVersion is the advice for a client whose requests are too old for every release.
const RaiseClientVersion = "raise the Kafka version that the client assumes to 0.11 or later " +
	"(sarama: Config.Version; kafka-python: api_version; librdkafka: api.version.request=true), or update the client"

func (ns *Servers) apiVersionsUnsupported() protocol.Response {
	_, maxVersion, _ := ns.release.Advertised(wire.ApiVersions)
	return protocol.ApiVersionsUnsupported(maxVersion)
}
