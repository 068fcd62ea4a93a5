package jsonl

import (
	"bufio"
	"bytes"
	"encoding/json"
	"fmt"
	"unicode"
)

// This file recognizes compressed files, binary data, and text above the first record. It looks only
// at the input that has arrived, so that an error never waits for more.

var compressions = []struct{ magic, name string }{
	{"\x1f\x8b", "gzip"}, {"\x28\xb5\x2f\xfd", "zstd"}, {"PK\x03\x04", "zip"}, {"BZh91AY", "bzip2"}, {"\xfd7zXZ", "xz"},
}

func buffered(in *bufio.Reader) []byte {
	data, _ := in.Peek(in.Buffered())
	return data
}

// compression returns the name of the format in which data is compressed, or "".
func compression(data []byte) string {
	for _, c := range compressions {
		if bytes.HasPrefix(data, []byte(c.magic)) {
			return c.name
		}
	}
	return ""
}

// isBinary reports whether a line has control characters that text does not.
func isBinary(line []byte) bool {
	return bytes.ContainsFunc(line, func(c rune) bool { return c != '\t' && unicode.IsControl(c) })
}

// maxTitleLines limits the lines of text that checkNoTitle expects above the first record.
const maxTitleLines = 10

// checkNoTitle returns an error if JSON follows the first lines of data, which are not JSON.
func checkNoTitle(data []byte) error {
	lines := 0
	for line := range bytes.FieldsFuncSeq(data, func(c rune) bool { return c == '\n' || c == '\r' }) {
		if lines > 0 && startsRecords(bytes.TrimSpace(line)) {
			return fmt.Errorf("the input has text above its JSON; remove the lines before %.40q", line)
		}
		lines++
		if lines > maxTitleLines {
			break
		}
	}
	return nil
}

// startsRecords reports whether a line is an object or an array, or starts an indented one.
func startsRecords(line []byte) bool {
	switch string(line) {
	case "{", "[", "[{":
		return true
	}
	isContainer := bytes.HasPrefix(line, []byte("{")) || bytes.HasPrefix(line, []byte("["))
	return isContainer && json.Valid(line)
}
