package clientcmd

import (
	"bufio"
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"time"

	"github.com/fakekafka/fakekafka/internal/text/display"
	"github.com/fakekafka/fakekafka/internal/text/jsonl"
)

// pair is a key and a value as the HTTP API returns them.
type pair struct {
	Key         *string `json:"key"`
	KeyBase64   []byte  `json:"key_base64"`
	Value       *string `json:"value"`
	ValueBase64 []byte  `json:"value_base64"`
}

func (p pair) bytes() (key, value []byte) {
	either := func(text *string, binary []byte) []byte {
		if binary != nil || text == nil {
			return binary
		}
		return append([]byte{}, *text...)
	}
	return either(p.Key, p.KeyBase64), either(p.Value, p.ValueBase64)
}

// record is a record as the HTTP API returns it.
type record struct {
	pair
	Partition   int32  `json:"partition"`
	Offset      int64  `json:"offset"`
	Timestamp   int64  `json:"timestamp"`
	Headers     []pair `json:"headers"`
	Uncommitted string `json:"uncommitted"`

	KeySchemaID   int    `json:"key_schema_id"`
	KeyDecoded    string `json:"key_decoded"`
	KeyError      string `json:"key_decode_error"`
	KeyWarning    string `json:"key_decode_warning"`
	ValueSchemaID int    `json:"value_schema_id"`
	ValueDecoded  string `json:"value_decoded"`
	ValueError    string `json:"value_decode_error"`
	ValueWarning  string `json:"value_decode_warning"`
}

// format holds the flags that shape the output.
type format struct {
	json, raw bool
	separator string
}

// printer writes records to standard output.
type printer struct {
	format
	env      Env
	out      *bufio.Writer
	terminal bool

	warnedUndecoded, warnedUncommitted bool
	ambiguous                          int // keys and values so far that have a warning
}

func newPrinter(env Env, f format) *printer {
	return &printer{format: f, env: env, out: bufio.NewWriterSize(env.Stdout, 64<<10), terminal: isTerminal(env.Stdout)}
}

// print writes and flushes records. subjects has the topic's subjects by "key" and "value".
func (p *printer) print(records []record, subjects map[string]string) error {
	for _, r := range records {
		if p.raw {
			r.KeyDecoded, r.KeyError, r.ValueDecoded, r.ValueError = "", "", "", ""
			r.KeyWarning, r.ValueWarning = "", ""
		}
		p.warn(r)
		p.warnAmbiguous(r, "key", r.KeyWarning)
		p.warnAmbiguous(r, "value", r.ValueWarning)
		if !p.json {
			p.printText(r)
		} else if err := p.printJSON(r, subjects); err != nil {
			return err
		}
		_ = p.out.WriteByte('\n') // Flush returns the error
	}
	return p.out.Flush()
}

// warn reports the first record that is undecodable, and the first that some consumers do not get.
func (p *printer) warn(r record) {
	for _, failure := range [...]string{r.ValueError, r.KeyError} {
		if failure != "" && !p.warnedUndecoded {
			p.warnedUndecoded = true
			p.env.note("warning: offset %d of partition %d cannot be decoded, so its bytes are printed: %s", r.Offset, r.Partition, failure)
		}
	}
	if r.Uncommitted != "" && !p.warnedUncommitted {
		p.warnedUncommitted = true
		p.env.note("offset %d of partition %d is %s; -committed leaves out such records", r.Offset, r.Partition, r.Uncommitted)
	}
}

// warnAmbiguous reports the first keys and values that have another reading.
func (p *printer) warnAmbiguous(r record, part, warning string) {
	const maxWarnings = 10
	if warning == "" {
		return
	}
	if p.ambiguous++; p.ambiguous <= maxWarnings {
		p.env.note("warning: the %s at offset %d of partition %d is ambiguous: %s", part, r.Offset, r.Partition, warning)
	} else if p.ambiguous == maxWarnings+1 {
		p.env.note("warning: more records are ambiguous; -json prints the warning with each record")
	}
}

func (p *printer) printText(r record) {
	key, value := r.bytes()
	if p.separator != "" {
		p.printPart(key, r.KeyDecoded)
		_, _ = p.out.WriteString(p.separator)
	}
	p.printPart(value, r.ValueDecoded)
}

// printPart prints null as Kafka's console consumer does. On a terminal it escapes control
// characters, so that a record cannot send commands to the terminal.
func (p *printer) printPart(data []byte, decoded string) {
	text := string(data)
	if decoded != "" {
		text = decoded
	} else if data == nil {
		text = "null"
	}
	if p.terminal {
		text = display.OneLine(text)
	}
	_, _ = p.out.WriteString(text)
}

// printJSON prints the line of a seed file. Like TopicHandle.Dump, it uses base64 for a part that
// has a subject, which a load would otherwise encode. A load ignores the decoded fields.
func (p *printer) printJSON(r record, subjects map[string]string) error {
	line := jsonl.Record{
		Partition: &r.Partition, Offset: r.Offset, Timestamp: time.UnixMilli(r.Timestamp),
		KeyForm:   jsonl.Form{Binary: r.KeyBase64 != nil || subjects["key"] != ""},
		ValueForm: jsonl.Form{Binary: r.ValueBase64 != nil || subjects["value"] != ""},
	}
	line.Key, line.Value = r.bytes()
	for _, h := range r.Headers {
		key, value := h.bytes()
		line.Headers = append(line.Headers, jsonl.Header{Key: string(key), Value: value})
	}
	text, err := line.MarshalJSON()
	if err != nil {
		return err
	}
	b := bytes.NewBuffer(text[:len(text)-1])
	add := func(part string, id int, decoded, warning string) {
		if decoded != "" && err == nil {
			fmt.Fprintf(b, `,"%s_schema_id":%d,"%[1]s_decoded":`, part, id)
			err = json.Compact(b, []byte(decoded))
		}
		if warning != "" {
			quoted, _ := json.Marshal(warning)
			fmt.Fprintf(b, `,"%s_decode_warning":%s`, part, quoted)
		}
	}
	add("key", r.KeySchemaID, r.KeyDecoded, r.KeyWarning)
	add("value", r.ValueSchemaID, r.ValueDecoded, r.ValueWarning)
	if text = append(b.Bytes(), '}'); p.terminal {
		text = display.JSONLine(text)
	}
	_, _ = p.out.Write(text)
	return err
}

// isTerminal reports whether a standard stream is a terminal.
func isTerminal(stream any) bool {
	f, ok := stream.(*os.File)
	if !ok {
		return false
	}
	info, err := f.Stat()
	null, _ := os.Stat(os.DevNull)
	return err == nil && info.Mode()&os.ModeCharDevice != 0 && !os.SameFile(info, null)
}
