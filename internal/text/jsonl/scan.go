package jsonl

import (
	"bufio"
	"bytes"
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
	"errors"
	"io"
	"slices"

	"github.com/fakekafka/fakekafka/internal/text/textfile"
)

const whiteSpace = " \t\r\n"

// lenient accepts kcat's binary data, and the repeated names that headers and events may have.
var lenient = jsonv2.JoinOptions(jsontext.AllowInvalidUTF8(true), jsontext.AllowDuplicateNames(true))

// scanner splits input into JSON values and tracks their lines. It returns the elements of a
// top-level array one by one, and never waits for input after the end of an object.
type scanner struct {
	in      limitedReader
	decoder *jsontext.Decoder

	line      int
	lineTaken bool // a top-level value has ended on this line
	arrays    int  // top-level arrays so far
	arrayLine int  // where the open array starts, or 0
	elements  int  // of the open array so far

	start, element int // of the last value, as in Record
}

func newScanner(input io.Reader) *scanner {
	// The text reader asks for only 4 KiB at a time, which would multiply the system calls.
	text := textfile.NewReader(bufio.NewReaderSize(input, 64<<10))
	s := &scanner{in: limitedReader{text: bufio.NewReader(text)}, line: 1}
	s.decoder = jsontext.NewDecoder(&s.in, lenient)
	return s
}

// next returns a valid JSON value, or io.EOF. The next call reuses the value's memory.
func (s *scanner) next() ([]byte, error) {
	buffered, err := s.skipToValue()
	if err != nil {
		return nil, err
	}
	if s.elements, s.element = s.elements+1, 0; s.arrayLine > 0 && s.elements > 1 && s.line == s.start {
		s.element = s.elements
	}
	s.start, s.in.left = s.line, maxValue-len(buffered)
	gap := len(s.decoder.UnreadBuffer()) - len(buffered)
	value, err := s.decoder.ReadValue()
	if s.in.err != nil {
		return nil, s.invalid(s.in.err)
	} else if syntax, ok := errors.AsType[*jsontext.SyntacticError](err); ok {
		at := int(syntax.ByteOffset-s.decoder.InputOffset()) - gap
		return nil, s.syntaxError(s.decoder.UnreadBuffer()[gap:], max(at, 0))
	}
	s.count(value)
	s.lineTaken = s.arrayLine == 0
	if s.lineTaken && value[0] != '{' { // the first column of "1,2" is not a record
		if rest := s.lineText(s.decoder.UnreadBuffer()); len(bytes.Trim(rest, whiteSpace)) > 0 {
			return nil, s.unexpected("a record to fill the line", slices.Concat(value, rest))
		}
	}
	return value, nil
}

// skipToValue passes white space and the punctuation of top-level arrays. It returns the input that
// the decoder has buffered from the start of the next value on.
func (s *scanner) skipToValue() ([]byte, error) {
	for {
		s.in.left = maxValue // the decoder also buffers white space
		kind, unread := s.decoder.PeekKind(), s.decoder.UnreadBuffer()
		inArray := s.arrayLine > 0
		rest, needsComma := bytes.TrimLeft(unread, whiteSpace), inArray && s.elements > 0
		if needsComma && len(rest) > 0 && rest[0] == ',' {
			rest, needsComma = bytes.TrimLeft(rest[1:], whiteSpace), false
		}
		s.count(unread[:len(unread)-len(rest)])
		switch {
		case len(rest) == 0:
			return nil, s.endError()
		case s.lineTaken:
			return nil, s.unexpected("the end of the line after a record", s.lineText(rest))
		case !inArray && kind == '[':
			s.arrayLine, s.elements, s.arrays = s.line, 0, s.arrays+1
		case inArray && kind == ']':
			s.arrayLine, s.lineTaken = 0, true
		case needsComma:
			return nil, s.unexpected(`"," or "]" after an element of the array`, s.lineText(rest))
		case inArray && rest[0] == ']':
			return nil, s.unexpected(`another element after ","`, s.lineText(rest))
		default:
			return rest, nil
		}
		_, _ = s.decoder.ReadToken() // PeekKind has checked the bracket
	}
}

// count counts lines, which end in LF, in CR, or in CRs followed by LF.
func (s *scanner) count(text []byte) {
	if bytes.IndexByte(text, '\n') < 0 && bytes.IndexByte(text, '\r') < 0 {
		return
	}
	returns := 0 // since the last other byte
	for _, c := range text {
		switch c {
		case '\r':
			s.line, returns, s.lineTaken = s.line+1, returns+1, false
		case '\n':
			s.line, returns, s.lineTaken = s.line+1-returns, 0, false
		default:
			returns = 0
		}
	}
}
