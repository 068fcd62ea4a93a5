package protocol

import (
	"fmt"

	"github.com/fakekafka/fakekafka/internal/wire"
)

// Message is the text for a client; Kafka leaves a text that would say no more than the code out, as null.
func Message(text string) *string {
	if text == "" {
		return nil
	}
	return &text
}

// APIError is why a topic can't be created or changed: the code and the text for the client.
type APIError struct {
	Code wire.Code
	Text string
}

func (e *APIError) Error() string { return e.Text }

func Reject(code wire.Code, format string, args ...any) *APIError {
	return &APIError{code, fmt.Sprintf(format, args...)}
}
