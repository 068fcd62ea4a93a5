package clientcmd

import (
	"fmt"
	"strings"
	"time"
)

// position is a place in each partition, as -from and -to give it.
type position struct {
	kind   string
	offset int64
	time   time.Time
}

// The kinds of position, with their names in a reset of offsets.
const (
	atStart  = "earliest"
	atEnd    = "latest"
	atOffset = "offset"
	atTime   = "time"
)

const timeForms = "a time such as 2026-01-02T15:04:05Z, or an age such as 10m"

func parsePosition(value string, now time.Time) (_ position, ok bool) {
	switch value {
	case "start", "beginning", "earliest":
		return position{kind: atStart}, true
	case "end", "latest":
		return position{kind: atEnd}, true
	}
	if offset, ok := parseCount(value, 64); ok {
		return position{kind: atOffset, offset: offset}, true
	}
	if age, err := time.ParseDuration(value); err == nil {
		return position{kind: atTime, time: now.Add(-age.Abs())}, true
	}
	for _, layout := range []string{time.RFC3339, "2006-01-02T15:04:05", "2006-01-02T15:04", time.DateOnly} {
		if t, err := time.ParseInLocation(layout, strings.Replace(value, " ", "T", 1), now.Location()); err == nil {
			return position{kind: atTime, time: t}, true
		}
	}
	return position{}, false
}

// notATime is the error for an offset that is more likely a Unix time.
func notATime(t time.Time) error {
	return fmt.Errorf("a number is an offset; write the time as %s", t.UTC().Format(time.RFC3339Nano))
}
