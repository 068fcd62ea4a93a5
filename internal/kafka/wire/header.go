package wire

import (
	"encoding/binary"
	"fmt"
)

// Header is a request header (v1 or v2).
type Header struct {
	Key           Key
	Version       int16
	CorrelationID int32
	ClientID      string // "" for null, which Kafka treats like an empty ID
}

// Parse reads a frame's header into h and returns the body. It keeps h.ClientID if the ID is
// unchanged, so a connection that reuses its Header allocates nothing per request.
//
// Parse returns an [*UnsupportedError] for a key or version that is not served. It still sets the
// fields of h that it could read.
//
// As an exception, Parse accepts any version of ApiVersions. If [Accepted] rejects the version, the
// caller must respond in the v0 format without reading the body.
func (h *Header) Parse(frame []byte) (body []byte, err error) { return h.parse(frame, false) }

// ParseWithLegacy is like Parse, and also accepts the [Legacy] versions.
func (h *Header) ParseWithLegacy(frame []byte) (body []byte, err error) { return h.parse(frame, true) }

func (h *Header) parse(frame []byte, legacy bool) (body []byte, err error) {
	*h = Header{ClientID: h.ClientID}
	if len(frame) < 4 {
		return nil, fmt.Errorf("request header: %w", errShort)
	}
	h.Key = Key(binary.BigEndian.Uint16(frame))
	h.Version = int16(binary.BigEndian.Uint16(frame[2:]))
	rest := frame[4:]
	if len(rest) >= 4 {
		h.CorrelationID = int32(binary.BigEndian.Uint32(rest))
	}
	unserved := !Accepted(h.Key, h.Version) && h.Key != ApiVersions && !(legacy && Legacy(h.Key, h.Version))
	rest, err = h.parseClientID(rest)
	switch {
	case unserved:
		return nil, &UnsupportedError{h.Key, h.Version}
	case err != nil:
		return nil, fmt.Errorf("request header: %w", err)
	}
	if Flexible(h.Key, h.Version) {
		w := walker{rest: rest, compact: true}
		if err := w.tagSection(&op{}); err != nil {
			return nil, fmt.Errorf("request header: %w", err)
		}
		rest = w.rest
	}
	return rest, nil
}

// parseClientID reads the client ID and returns the bytes after it. rest starts at the correlation
// ID.
func (h *Header) parseClientID(rest []byte) ([]byte, error) {
	if len(rest) < 6 {
		return nil, errShort
	}
	n := int(int16(binary.BigEndian.Uint16(rest[4:])))
	rest = rest[6:]
	n = max(n, 0) // any negative length means null
	if n > len(rest) {
		return nil, fmt.Errorf("client id of %d bytes announced, %d are left", n, len(rest))
	}
	if string(rest[:n]) != h.ClientID {
		id, err := sanitizeString(rest[:n])
		if err != nil {
			return nil, fmt.Errorf("client id: %w", err)
		}
		h.ClientID = id
	}
	return rest[n:], nil
}

// UnsupportedError reports a key or version that the newest release does not serve.
type UnsupportedError struct {
	Key     Key
	Version int16
}

func (e *UnsupportedError) Error() string {
	a, ok := lookup(e.Key)
	if !ok {
		return fmt.Sprintf("API key %d is not served on this listener", int16(e.Key))
	}
	return fmt.Sprintf("%s v%d is not served, versions %d to %d are", a.name, e.Version, a.lowest(), a.max)
}

// TooOld reports whether Kafka has removed the version (KIP-896). Such requests come from clients
// older than Kafka 2.1, or from clients that are configured for a broker of that age.
func (e *UnsupportedError) TooOld() bool {
	a, ok := lookup(e.Key)
	return ok && e.Version >= 0 && e.Version < a.lowest()
}
