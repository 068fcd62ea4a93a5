// Package properties reads the properties files of Java.
//
// It does not use magiconair/properties, whose version 1.19 differs from Java on ordinary files.
// That library ends a continued value at a CRLF line end, rejects a ruler of equals signs, and
// turns an escaped surrogate pair into two U+FFFD.
package properties

import (
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf16"

	"github.com/fakekafka/fakekafka/internal/text/textfile"
)

// Property is one entry of a file.
type Property struct{ Name, Value string }

var (
	lineBreak    = regexp.MustCompile(`\r*\n|\r`)
	nameAndValue = regexp.MustCompile(`(?s)^((?:\\.|[^\\=: \t\f\xa0])*)[ \t\f\xa0]*[=:]?[ \t\f\xa0]*(.*)$`)
)

// Parse follows java.util.Properties.load. Unlike Java, it ignores invisible characters
// around each line, such as a space after the backslash that continues it.
func Parse(text string) (all []Property, _ error) {
	var logical strings.Builder
	for i, line := range append(lineBreak.Split(text, -1), "") {
		line = strings.TrimFunc(line, func(r rune) bool { return unicode.IsSpace(r) || r == '\ufeff' || r == '\u200b' })
		if logical.Len() == 0 && (line == "" || line[0] == '#' || line[0] == '!') {
			continue
		}
		if err := textfile.Check(line); err != nil {
			return nil, fmt.Errorf("properties: Line %d: %w", i+1, err)
		}
		if backslashes := len(line) - len(strings.TrimRight(line, `\`)); backslashes%2 == 1 {
			logical.WriteString(line[:len(line)-1])
			continue
		}
		m := nameAndValue.FindStringSubmatch(logical.String() + line)
		logical.Reset()
		name, nameErr := Unescape(m[1])
		value, valueErr := Unescape(m[2])
		if nameErr != nil || valueErr != nil {
			return nil, fmt.Errorf("properties: Line %d: %w", i+1, errUnicode)
		}
		all = append(all, Property{name, value})
	}
	return all, nil
}

var errUnicode = errors.New(`\u must be followed by four hexadecimal digits; write a backslash as \\`)

// Unescape replaces the escape sequences of a properties file.
func Unescape(text string) (string, error) {
	var units []uint16
	for rest := []rune(text); len(rest) > 0; rest = rest[1:] {
		r := rest[0]
		if r == '\\' && len(rest) > 1 {
			rest = rest[1:]
			if r = rest[0]; r == 'u' {
				n, err := strconv.ParseUint(string(rest[1:min(5, len(rest))]), 16, 16)
				if err != nil || len(rest) < 5 {
					return "", errUnicode
				}
				units, rest = append(units, uint16(n)), rest[4:]
				continue
			}
			if i := strings.IndexRune("tnrf", r); i >= 0 {
				r = rune("\t\n\r\f"[i])
			}
		}
		units = utf16.AppendRune(units, r)
	}
	return string(utf16.Decode(units)), nil
}
