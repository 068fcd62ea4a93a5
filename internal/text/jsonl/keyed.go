package jsonl

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strings"
)

// This file recognizes the input of Kafka's console producer and of kcat: lines with a key, a
// separator and a value.

// keySeparators are the usual separators, except the comma and the space. Those two count only
// before a JSON value, because they are more likely to belong to CSV or to a title.
const keySeparators = "|:;=\t"

// separatorBeforeJSON returns the text between a key and the JSON object or array that ends the
// line, or "" if the line has another form.
func separatorBeforeJSON(line []byte) string {
	start := bytes.IndexAny(line, "{[")
	if start < 0 || !json.Valid(line[start:]) {
		return ""
	}
	key := bytes.TrimRight(line[:start], keySeparators+", ")
	separator := line[len(key):start]
	if bytes.Contains(key, separator) { // the line has more than two columns
		return ""
	}
	return string(separator)
}

// separatorInText returns the first separator in the line if it occurs only once, or else "".
func separatorInText(line []byte) string {
	i := bytes.IndexAny(line, keySeparators)
	if i < 0 {
		return ""
	}
	isInsideJSON := bytes.ContainsAny(line[:i], "{[")
	if isInsideJSON || bytes.Count(line, line[i:i+1]) > 1 {
		return ""
	}
	return string(line[i])
}

// separatorAfterRecord returns c if it can separate a JSON key from its value, or else "".
func separatorAfterRecord(c rune) string {
	if strings.ContainsRune(keySeparators, c) {
		return string(c)
	}
	return ""
}

// keyedAdvice says how to load lines with this separator.
func (s *scanner) keyedAdvice(separator string) string {
	const convert = `write each line as {"key": KEY, "value": VALUE}`
	if !s.forCommand {
		return convert
	}
	return fmt.Sprintf("%s, or send the file to a running broker: fakekafka produce TOPIC -key-separator %q FILE", convert, separator)
}

// orKeyed returns the end of an error about a line that may have a key. It is empty without a
// separator.
func (s *scanner) orKeyed(separator string) string {
	if separator == "" {
		return ""
	}
	return fmt.Sprintf("; if %q separates keys from values, %s", separator, s.keyedAdvice(separator))
}
