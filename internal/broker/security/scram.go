package security

import (
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/internal/security/sasl"
)

// scramCredentials validates and describes the SCRAM credentials of the admin APIs (KIP-554).
type scramCredentials struct{ *sasl.Users }

func checkScramUser(user string, mechanism int8) *protocol.APIError {
	switch {
	case user == "":
		return protocol.Reject(wire.UnacceptableCredential, "Username must not be empty")
	case !sasl.Hash(mechanism).Valid():
		return protocol.Reject(wire.UnsupportedSASLMechanism, "Unknown SCRAM mechanism")
	}
	return nil
}

func checkScramIterations(n int32) *protocol.APIError {
	switch {
	case n < sasl.MinIterations:
		return protocol.Reject(wire.UnacceptableCredential, "Too few iterations")
	case n > sasl.MaxIterations:
		return protocol.Reject(wire.UnacceptableCredential, "Too many iterations")
	}
	return nil
}
