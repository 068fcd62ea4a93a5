// Package wire implements the outermost layer of the Kafka protocol: frames, headers, API keys and
// versions, and error codes. It also validates a request body before kmsg decodes it, finds the
// groups that a request names, and encodes Fetch responses.
//
// A request passes through these steps:
//
//	frame, err := frames.Next()      // one contiguous buffer, which owns the record bytes
//	body, err := header.Parse(frame) // key, version, correlation ID and client ID
//	cost, text, err := CheckBody(header.Key, header.Version, body) // validate; estimate memory
//	req, err := Decode(header.Key, header.Version, body, text)     // decode; replace invalid UTF-8
//	...
//	out, err = AppendResponse(out[:0], header.CorrelationID, resp)
//
// As in Kafka, an error in any of these steps closes the connection without a response. The package
// has no goroutines or sockets.
package wire
