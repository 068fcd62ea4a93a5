package transport

import (
	"errors"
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
	}
	r.Conn().unserved.Store(true)
	if ns.release.ExceedsCap(r.Key, r.Version) {
		r.Conn().Diagnose(fmt.Sprintf("sent %s v%d, which fakekafka.MaxVersion rules out; lower the Kafka version that the client assumes, or raise the limit", r.Key, r.Version))
		return nil, NoResponse("the request is too new for MaxVersion")
	}
	r.Conn().Diagnose(fmt.Sprintf("sent %s v%d, which Kafka %s does not have; lower the Kafka version that the client assumes, or raise %s",
		r.Key, r.Version, ns.release, ns.Audience.Pick("fakekafka.Version (flag -kafka-version)", "-kafka-version")))
	return nil, NoResponse("the request is too new for Kafka %s", ns.release)
}

// SentUnserved reports whether the client has sent a request version that the broker does not serve,
// which closes the connection.
func (c *Conn) SentUnserved() bool { return c.unserved.Load() }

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
	var unsupported *wire.UnsupportedError
	c.unserved.Store(errors.As(err, &unsupported))
	if !release.Before(4, 0) || !wire.OldMessageFormat(h.Key, h.Version) {
		if advice := c.remedy(err); advice != "" {
			c.noteRejection("was disconnected: " + err.Error() + advice) // end logs the error
		}
		return badInput{err}
	}
	c.Diagnose(fmt.Sprintf("sent %s v%d, which uses message format v0 or v1; Kafka %s supports these formats, but fakekafka does not; %s",
		h.Key, h.Version, release, c.oldFormatAdvice()))
	return NoResponse("the request uses message format v0 or v1")
}

// remedy returns advice about a bad request, as a suffix for the log message, or "".
func (c *Conn) remedy(err error) string {
	const asKafka = ". Apache Kafka 4 serves no version older than that either (KIP-896): "
	var u *wire.UnsupportedError
	switch {
	case !errors.As(err, &u) || !u.TooOld():
		return ""
	case wire.OldMessageFormat(u.Key, u.Version):
		return asKafka + c.oldFormatAdvice()
	}
	return asKafka + c.oldVersionAdvice(u.Key, u.Version)
}

// oldVersionAdvice is for a request version that Kafka 4 has removed.
func (c *Conn) oldVersionAdvice(key wire.Key, version int16) string {
	switch {
	case !wire.Legacy(key, version): // the preview of a newer API
		return "update the client"
	case version == 0 && (key == wire.OffsetCommit || key == wire.OffsetFetch): // Kafka 3 rejects these too
		return "set the request's version to 2 or later, or update the client and set its broker version to 2.1 or newer"
	}
	// sarama before 1.41 ignores Config.Version for some requests, so it may need both changes.
	advice := "update the client (sarama: to 1.41 or newer) and set its broker version to 2.1 or newer (sarama: Config.Version)"
	if key == wire.OffsetCommit {
		advice = "update the client (sarama: to 1.41 or newer, or set Consumer.Offsets.Retention)"
	}
	return advice + "; if production runs Kafka 3, pass " +
		c.server.set.Audience.Pick(`fakekafka.Version("3.9") (flag -kafka-version)`, "-kafka-version 3.9") + " instead"
}

// oldFormatAdvice is for a client that uses message format v0 or v1. Many such clients have no
// other format and no setting for it.
func (c *Conn) oldFormatAdvice() string {
	const update = "update the client or replace it, because no setting of fakekafka enables its message format"
	if library := c.Session.Library(c.header.ClientID); library != nil && library.AlwaysNegotiates() {
		return update
	}
	needed := "2.1"
	if c.server.set.release.ServesLegacy() {
		needed = "0.11"
	}
	return update + "; if the client has a setting for it, raise the Kafka version that it assumes to " +
		needed + " or later (sarama: Config.Version; kafka-python: api_version; librdkafka: api.version.request=true)"
}

func (ns *Servers) apiVersionsUnsupported() protocol.Response {
	_, maxVersion, _ := ns.release.Advertised(wire.ApiVersions)
	return protocol.ApiVersionsUnsupported(maxVersion)
}
