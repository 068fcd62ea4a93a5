package schedule

import (
	"cmp"
	"fmt"
	"regexp"
	"strconv"
)

// Call names an External step by its content. Unlike an occurrence, that does not depend on the
// order in which goroutines run.
type Call struct {
	Content uint32 // see core.Call
	Nth     int    // counts the steps with the same process, name and content, from 1
}

// String returns "@3fa9c1" for the first call with that content, "@3fa9c1.2" for the second, and ""
// for the zero value.
func (c Call) String() string {
	switch c.Nth {
	case 0:
		return ""
	case 1:
		return fmt.Sprintf("@%06x", c.Content)
	}
	return fmt.Sprintf("@%06x.%d", c.Content, c.Nth)
}

var callText = regexp.MustCompile(`^@([0-9a-f]{6})(?:\.([1-9][0-9]{0,8}))?$`)

// ParseCall parses the result of [Call.String] for a call that is not zero.
func ParseCall(text string) (c Call, ok bool) {
	match := callText.FindStringSubmatch(text)
	if match == nil {
		return Call{}, false
	}
	content, _ := strconv.ParseUint(match[1], 16, 32)
	nth, _ := strconv.Atoi(cmp.Or(match[2], "1"))
	return Call{uint32(content), nth}, content != 0
}
