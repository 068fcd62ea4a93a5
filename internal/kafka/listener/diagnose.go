package listener

import (
	"crypto/tls"
	"errors"
	"io"
	"net"
	"strings"
)

const sentHTTP = "sent an HTTP request, but this port serves the Kafka protocol; point a Kafka client at it, and use a TCP connection for health checks"

func isHTTP(start []byte) bool {
	switch string(start[:4]) {
	case "GET ", "HEAD", "POST", "PUT ", "DELE", "OPTI", "PATC", "CONN", "TRAC", "PRI ":
		return true
	}
	return false
}

// DiagnoseFrame names the protocol of a client that sent these bytes in place of a frame size, and
// the fix. It returns "" if the protocol is unknown. The text continues "The client".
func (l Listener) DiagnoseFrame(start [4]byte) string {
	const handshakeRecord, majorVersion = 0x16, 3
	switch {
	case isHTTP(start[:]):
		return sentHTTP
	case start[0] != handshakeRecord || start[1] != majorVersion:
		return ""
	case l.Protocol.TLS():
		return "started TLS inside TLS; set up TLS in either its dialer or its configuration, not both"
	case l.tlsAlternative != "":
		return "started a TLS handshake, but the listener does not use TLS; connect to listener " + l.tlsAlternative + ", or turn off TLS in the client"
	}
	return "started a TLS handshake, but the listener does not use TLS; add the option fakekafka.TLS(nil) (flag -tls), or turn off TLS in the client"
}

// DiagnoseHandshake explains a failed TLS handshake. It returns "" for a client that only
// disconnected, as a port probe does. The text continues "The client".
func (l Listener) DiagnoseHandshake(err error) string {
	const trust = "it must trust the CA, with k.ClientTLS() or ca.pem, and the certificate must not have expired and must name the host"
	var header tls.RecordHeaderError
	var untrusted *tls.CertificateVerificationError
	var op *net.OpError
	isOp := errors.As(err, &op)
	switch {
	case errors.As(err, &header) && isHTTP(header.RecordHeader[:]):
		return sentHTTP
	case errors.As(err, &header):
		return "sent plaintext, but the listener requires TLS; configure the client with k.ClientTLS() or security.protocol=" + string(l.Protocol)
	case errors.As(err, &untrusted):
		return "sent a TLS certificate that is expired or not trusted; use k.ClientTLSFor(name) or client.pem"
	case strings.Contains(err.Error(), "didn't provide a certificate"):
		return "sent no TLS certificate of a trusted CA, but the listener requires one; use k.ClientTLSFor(name) or client.pem"
	case isOp && op.Op == "remote error":
		return "ended the TLS handshake (" + op.Err.Error() + "); " + trust
	case isOp && op.Op == "local error": // OpenSSL sends its alert unencrypted, which Go cannot read
		return "ended the TLS handshake; " + trust
	case isOp, errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF), errors.Is(err, io.ErrClosedPipe), errors.Is(err, net.ErrClosed):
		return ""
	}
	text := err.Error()
	return "failed the TLS handshake: " + strings.ToValidUTF8(text[:min(len(text), 200)], "")
}

// UnexpectedSASL is the diagnosis of a SASL request if no listener uses SASL.
const UnexpectedSASL = "tried to authenticate with SASL, but the listener does not use SASL; add the option fakekafka.User(name, password) (flag -user), or turn off SASL in the client"
