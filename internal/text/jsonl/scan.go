package jsonl

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"unicode"
	"unicode/utf8"

	"github.com/fakekafka/fakekafka/internal/text/textfile"
)

// maxValue bounds one JSON value, so that input without an end cannot exhaust memory.
const maxValue = 128 << 20

const layoutAdvice = "each record must be one complete JSON object, on its own lines or in an array"

// scanner splits input into JSON values. It returns the elements of a top-level array one by one,
// and never waits for input after the end of an object.
type scanner struct {
	in      *bufio.Reader
	started bool
	value   []byte // reused

	forCommand bool   // advice may name the command
	separator  string // the key separator that the first line may have, or ""

	line      int
	returns   int  // carriage returns since the last other byte
	lineTaken bool // a top-level value has ended on this line
	arrays    int  // top-level arrays so far
	arrayLine int  // where the open array starts, or 0
	afterItem bool // in an array, an element was the last token
	elements  int  // of the open array so far

	start, element int // of the last value, as in Record
}

func newScanner(input io.Reader, forCommand bool) *scanner {
	return &scanner{in: bufio.NewReaderSize(input, 64<<10), line: 1, forCommand: forCommand}
}

// next returns a valid JSON value, or io.EOF. The next call reuses the value's memory.
func (s *scanner) next() ([]byte, error) {
	if err := s.skipToValue(); err != nil {
		return nil, err
	}
	if s.elements, s.element = s.elements+1, 0; s.arrayLine > 0 && s.elements > 1 && s.line == s.start {
		s.element = s.elements
	}
	isFirst := s.start == 0 && s.arrays == 0
	s.start = s.line
	if isFirst {
		if err := s.checkFirstLine(); err != nil {
			return nil, s.invalid(err)
		}
	}
	if err := s.readValue(); err != nil {
		return nil, s.invalid(err)
	}
	if !json.Valid(s.value) {
		if isFirst && s.value[0] != '{' { // perhaps a title, or a single column
			return nil, fmt.Errorf("%w%s; if the input is CSV, "+convertCSV, s.syntaxError(), s.orKeyed(s.separator), "")
		}
		return nil, s.syntaxError()
	}
	s.afterItem, s.lineTaken = true, s.arrayLine == 0
	return s.value, nil
}

// checkFirstLine returns an error that names the format of input other than JSON, if it is known.
func (s *scanner) checkFirstLine() error {
	line, err := peekText(s.in)
	if err != nil || len(line) == 0 {
		return err
	}
	if name := compression(line); name != "" {
		return fmt.Errorf("the input is compressed with %s; decompress it first", name)
	}
	if isBinary(line) {
		return errors.New("the input is binary data, not JSON in UTF-8 or in UTF-16 with a byte order mark")
	}
	if isComment := bytes.HasPrefix(line, []byte("# ")) || line[0] == '/'; isComment {
		return checkNoTitle(buffered(s.in))
	}
	if separator := separatorBeforeJSON(line); separator != "" {
		return fmt.Errorf("the line has a key and the separator %q before its JSON value; %s", separator, s.keyedAdvice(separator))
	}
	if err := checkNoTitle(buffered(s.in)); err != nil {
		return err
	}
	s.separator = separatorInText(line)
	if err := checkNotCSV(line); err != nil {
		return fmt.Errorf("%w%s", err, s.orKeyed(s.separator))
	}
	return nil
}

// invalid adds the position of the last value to an error.
func (s *scanner) invalid(err error) error {
	return &LineError{Line: s.start, Element: s.element, Err: err}
}

// decodeUTF16 converts UTF-16 with a byte order mark. It does not wait for more of other input.
func (s *scanner) decodeUTF16() error {
	first, err := s.in.Peek(1)
	if err != nil || first[0] < 0xfe {
		return err
	}
	mark, err := s.in.Peek(2)
	if textfile.IsUTF16(mark) {
		s.in = bufio.NewReader(textfile.NewReader(s.in))
	} else if err == io.EOF {
		return nil
	}
	return err
}

// skipToValue consumes white space, byte order marks and the punctuation of top-level arrays.
func (s *scanner) skipToValue() (err error) {
	if !s.started {
		s.started, err = true, s.decodeUTF16()
	}
	for err == nil {
		var c rune
		if c, _, err = s.in.ReadRune(); err != nil {
			break
		}
		s.count(c)
		switch inArray := s.arrayLine > 0; {
		case unicode.IsSpace(c) || c == '\ufeff':
		case s.lineTaken:
			return &LineError{Line: s.line, Err: fmt.Errorf("unexpected %q after a record; %s%s", c, layoutAdvice, s.orKeyed(separatorAfterRecord(c)))}
		case !inArray && c == '[':
			s.arrayLine, s.afterItem, s.elements = s.line, false, 0
			s.arrays++
		case inArray && c == ']':
			s.arrayLine, s.lineTaken = 0, true
		case inArray && s.afterItem && c == ',':
			s.afterItem = false
		case inArray && s.afterItem:
			return &LineError{Line: s.line, Err: fmt.Errorf(`expected "," or "]" after an element of the array, got %q`, c)}
		default:
			return s.in.UnreadRune()
		}
	}
	switch {
	case err != io.EOF:
		return &LineError{Line: s.line, Err: err}
	case s.arrayLine > 0:
		return &LineError{Line: s.arrayLine, Err: errors.New("the input ends inside the array that starts here")}
	}
	return io.EOF
}

// count counts lines, which end in LF, in CR, or in CRs followed by LF.
func (s *scanner) count(c rune) {
	switch c {
	case '\r':
		s.line, s.returns, s.lineTaken = s.line+1, s.returns+1, false
	case '\n':
		s.line, s.returns, s.lineTaken = s.line+1-s.returns, 0, false
	default:
		s.returns = 0
	}
}

// readValue copies the next value to s.value. At the end of the input the value may be incomplete.
func (s *scanner) readValue() error {
	s.value = s.value[:0]
	f := framer{last: ':'}
	for {
		if _, err := s.in.Peek(1); err == io.EOF {
			break
		} else if err != nil {
			return err
		}
		data, _ := s.in.Peek(s.in.Buffered())
		n, done := f.feed(data)
		if len(s.value)+n > maxValue {
			return fmt.Errorf("longer than %d MiB", maxValue>>20)
		}
		s.value = append(s.value, data[:n]...)
		_, _ = s.in.Discard(n) // the bytes are buffered
		if done {
			break
		}
	}
	if f.multiline {
		for _, c := range s.value {
			s.count(rune(c))
		}
	}
	return nil
}

// framer finds the end of a JSON value without validating it. It also stops where an incomplete
// line runs into the next record, so that the error does not wait for the end of the input.
type framer struct {
	depth             int
	last              byte // the last byte outside strings that is not white space
	inString, escaped bool
	inLiteral         bool // the whole value is a number, a word or garbage
	multiline         bool
}

// feed returns how many bytes belong to the value, and whether it ends there.
func (f *framer) feed(data []byte) (n int, done bool) {
	for i := 0; i < len(data); i++ {
		if f.inString && !f.escaped {
			for i < len(data)-1 && data[i] != '"' && data[i] != '\\' && data[i] >= ' ' {
				i++
			}
		}
		switch c := data[i]; {
		case f.escaped:
			f.escaped = false
		case f.inString:
			f.escaped, f.inString = c == '\\', c != '"'
			if c < ' ' || c == '"' && f.depth == 0 {
				return i + 1, true
			}
		case f.inLiteral:
			if c <= ' ' || c == ',' || c == ']' {
				return i, true
			}
		case c == '"':
			f.inString, f.last = true, c
		case c == '{' || c == '[':
			if f.last != ':' && f.last != ',' && f.last != '[' {
				return i + 1, true
			}
			f.depth, f.last = f.depth+1, c
		case c == '}' || c == ']':
			if f.depth, f.last = f.depth-1, c; f.depth <= 0 {
				return i + 1, true
			}
		case f.depth == 0:
			f.inLiteral = true
		case c == '\n' || c == '\r':
			f.multiline = true
		case c > ' ':
			f.last = c
		}
	}
	return len(data), false
}

// syntaxError describes an invalid value. It names the value's first line, because an incomplete
// line is noticed only on a later one.
func (s *scanner) syntaxError() error {
	value, line := s.value, s.start
	// A line that ends within a string is incomplete. A tab there is the fault itself, so it stays.
	err := json.Unmarshal(bytes.TrimRight(value, " \r\n"), new(json.RawMessage))
	var syntax *json.SyntaxError
	if !errors.As(err, &syntax) || s.element > 0 {
		return s.invalid(fmt.Errorf("%w; %s", err, layoutAdvice))
	}
	before, position := value[:syntax.Offset], scanner{line: line}
	for _, c := range before {
		position.count(rune(c))
	}
	if position.line > line {
		return fmt.Errorf("line %d: %w on line %d; %s", line, err, position.line, layoutAdvice)
	}
	_, size := utf8.DecodeLastRune(before) // the offset follows the invalid character
	return fmt.Errorf("line %d, byte %d: %w; %s", line, len(before)-size+1, err, layoutAdvice)
}
