package effects

import (
	"fmt"

	"github.com/fakekafka/fakekafka/internal/kafka/errcode"
)

// Error is the reason why a request fails.
type Error struct {
	Code int16
	// Message is set where Kafka sends one.
	Message string
	// Reason is for the group's history. It is set where the client is not told the cause.
	Reason string
}

// Errorf returns an error with a message for the client.
func Errorf(code int16, format string, args ...any) *Error {
	return &Error{Code: code, Message: fmt.Sprintf(format, args...)}
}

// ServerErrorf returns UNKNOWN_SERVER_ERROR. As in Kafka, the client gets no message.
func ServerErrorf(format string, args ...any) *Error {
	return &Error{Code: errcode.UnknownServerError, Reason: fmt.Sprintf(format, args...)}
}

// Wire returns the ErrorCode and ErrorMessage fields of a response.
func (e *Error) Wire() (int16, *string) {
	if e.Message == "" {
		return e.Code, nil
	}
	return e.Code, &e.Message
}
