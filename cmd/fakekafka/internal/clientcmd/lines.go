package clientcmd

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"

	"github.com/fakekafka/fakekafka/internal/text/jsonl"
)

// lineReader makes a record of each line that is not empty. As in Kafka's console producer, a line
// ends in LF, CR or both.
type lineReader struct {
	lines     *bufio.Scanner
	separator []byte
	warn      func(text string)
	number    int // of the last line
	returns   int // line ends in a row that are CR; an LF joins them into one
	searched  int // bytes of an incomplete line that split has seen
}

func newLineReader(input io.Reader, separator string, warn func(string)) *lineReader {
	l := &lineReader{lines: bufio.NewScanner(input), separator: []byte(separator), warn: warn}
	l.lines.Buffer(make([]byte, 256<<10), maxRecordJSON)
	l.lines.Split(l.split)
	return l
}

// split returns the next line and counts it. It does not wait to see whether an LF follows a CR.
func (l *lineReader) split(data []byte, atEOF bool) (advance int, line []byte, _ error) {
	end := bytes.IndexAny(data[l.searched:], "\r\n")
	switch {
	case end >= 0:
		line, advance = data[:l.searched+end], l.searched+end+1
	case atEOF && len(data) > 0:
		line, advance = data, len(data)
	default:
		l.searched = len(data)
		return 0, nil, nil
	}
	if l.number, l.searched = l.number+1, 0; len(line) > 0 {
		l.returns = 0
	}
	if data[advance-1] == '\r' {
		l.returns++
	} else {
		l.number, l.returns = l.number-l.returns, 0
	}
	return advance, line, nil
}

// next returns the next record, or io.EOF.
func (l *lineReader) next() (jsonl.Record, error) {
	for l.lines.Scan() && l.lines.Err() == nil { // after a failed read, the line may be incomplete
		line := bytes.Clone(l.lines.Bytes())
		if l.number == 1 && len(line) > 0 {
			// textfile.NewReader waits for three bytes, so it would hold back a short line from a terminal.
			if bytes.HasPrefix(line, []byte("\xff\xfe")) || bytes.HasPrefix(line, []byte("\xfe\xff")) {
				return jsonl.Record{}, errors.New("line 1: the input is UTF-16; convert it to UTF-8, or use -json")
			}
			if line = bytes.TrimPrefix(line, []byte("\ufeff")); needsJSON(line) {
				l.warn("line 1 looks like input for -json, but without that flag each line is stored whole as a value")
			}
		}
		if len(line) == 0 {
			continue
		}
		r := jsonl.Record{Line: l.number, Value: line}
		if len(l.separator) > 0 {
			var found bool
			if r.Key, r.Value, found = bytes.Cut(line, l.separator); !found {
				return r, fmt.Errorf("line %d: the key separator %q is missing", l.number, l.separator)
			}
		}
		return r, nil
	}
	if errors.Is(l.lines.Err(), bufio.ErrTooLong) {
		return jsonl.Record{}, tooLarge(l.number + 1)
	}
	return jsonl.Record{}, cmp.Or(l.lines.Err(), io.EOF)
}

// needsJSON reports whether a first line is a record's envelope or the start of indented JSON.
func needsJSON(line []byte) bool {
	if text := string(bytes.TrimSpace(line)); text == "{" || text == "[" {
		return true
	}
	var fields map[string]json.RawMessage
	_ = json.Unmarshal(line, &fields)
	has := func(name string) bool { return fields[name] != nil }
	return has("value_base64") || (has("value") || has("payload")) && (has("key") || has("key_base64") || has("partition") || has("headers"))
}
