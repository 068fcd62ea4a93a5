package jsonl

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"unicode/utf16"
)

// maxLine bounds a line, so that input without line breaks cannot exhaust memory.
const maxLine = 128 << 20

// Read parses the records of one topic. It accepts byte order marks, UTF-16, any line ending and
// blank lines. On error it returns no records, and the error names the line.
func Read(input io.Reader) ([]Record, error) { return read(input, true) }

// ReadTopics is like Read, but the lines may name different topics.
func ReadTopics(input io.Reader) ([]Record, error) { return read(input, false) }

func read(input io.Reader, oneTopic bool) ([]Record, error) {
	input, err := asUTF8(bufio.NewReader(input))
	if err != nil {
		return nil, err
	}
	lines := bufio.NewScanner(input)
	lines.Buffer(nil, maxLine)
	var records []Record
	var topic string
	number := 0
	for lines.Scan() && lines.Err() == nil {
		for line := range bytes.SplitSeq(bytes.TrimRight(lines.Bytes(), "\r"), []byte("\r")) {
			number++
			if line = bytes.TrimSpace(bytes.TrimLeft(line, "\ufeff")); len(line) == 0 {
				continue
			}
			var r Record
			var syntax *json.SyntaxError
			switch err := json.Unmarshal(line, &r); {
			case errors.As(err, &syntax):
				return nil, fmt.Errorf("line %d, byte %d: %w; each line must hold one complete JSON object", number, syntax.Offset, err)
			case err != nil:
				return nil, fmt.Errorf("line %d: %w", number, err)
			case topic == "":
				topic = r.Topic
			case oneTopic && r.Topic != "" && r.Topic != topic:
				return nil, fmt.Errorf("line %d: topic %.250q follows topic %.250q; use one file per topic", number, r.Topic, topic)
			}
			r.Line = number
			records = append(records, r)
		}
	}
	switch err := lines.Err(); {
	case errors.Is(err, bufio.ErrTooLong):
		return nil, fmt.Errorf("line %d: longer than %d MiB", number+1, maxLine>>20)
	case err != nil:
		return nil, fmt.Errorf("line %d: %w", number+1, err)
	}
	return records, nil
}

// asUTF8 converts UTF-16 with a byte order mark, which Windows PowerShell writes for "> file".
func asUTF8(input *bufio.Reader) (io.Reader, error) {
	var order binary.ByteOrder
	switch mark, err := input.Peek(2); {
	case err != nil && err != io.EOF:
		return nil, err
	case string(mark) == "\xff\xfe":
		order = binary.LittleEndian
	case string(mark) == "\xfe\xff":
		order = binary.BigEndian
	default:
		return input, nil
	}
	data, err := io.ReadAll(input)
	if err != nil {
		return nil, err
	}
	if len(data)%2 != 0 {
		return nil, errors.New("the UTF-16 input ends in the middle of a character")
	}
	units := make([]uint16, len(data)/2)
	for i := range units {
		units[i] = order.Uint16(data[2*i:])
	}
	return bytes.NewBufferString(string(utf16.Decode(units))), nil
}
