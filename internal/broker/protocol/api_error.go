package protocol

import (
	"fmt"

	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// Message returns an error message for the wire. An empty text becomes null, which Kafka sends when
// the message would add nothing to the code.
func Message(text string) *string { return Optional(text) }

// APIError is an error code and the message for the client.
type APIError struct {
	Code wire.Code
	Text string
}

func (e *APIError) Error() string { return e.Text }

func Reject(code wire.Code, format string, args ...any) *APIError {
	return &APIError{code, fmt.Sprintf(format, args...)}
}
