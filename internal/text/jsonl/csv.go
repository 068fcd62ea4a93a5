package jsonl

import (
	"bufio"
	"bytes"
	"encoding/csv"
	"encoding/json"
	"errors"
	"fmt"
	"io"
)

// convertCSV is a command for Miller. Without -S it copies numbers such as .5, which JSON lacks.
const convertCSV = "convert it to JSON Lines, for example with Miller: mlr -S --icsv%s --ojsonl cat FILE > records.jsonl"

var csvDialects = []struct {
	separator  rune
	name, flag string
}{
	{',', "CSV", ""},
	{';', "CSV with semicolons", " --ifs semicolon"},
	{'\t', "CSV with tabs (TSV)", " --ifs tab"},
	{'|', "CSV with vertical bars", " --ifs pipe"},
}

// peekText returns the next line unless it is JSON. It consumes no input, and waits for the end of
// the line only if that starts no JSON object.
func peekText(in *bufio.Reader) ([]byte, error) {
	if first, _ := in.Peek(1); bytes.ContainsAny(first, "{[") {
		return nil, nil
	}
	line, err := peekLine(in)
	if err != nil || json.Valid(line) {
		return nil, err
	}
	return line, nil
}

// checkNotCSV returns an error if the line is a row of CSV.
func checkNotCSV(line []byte) (err error) {
	most := 1
	for _, d := range csvDialects {
		rows := csv.NewReader(bytes.NewReader(line))
		rows.Comma, rows.TrimLeadingSpace = d.separator, d.separator != '\t'
		if row, invalid := rows.Read(); invalid == nil && len(row) > most {
			most, err = len(row), fmt.Errorf("the input looks like %s, not JSON; "+convertCSV, d.name, d.flag)
		}
	}
	return err
}

// peekLine returns the next line, or nil if it exceeds the buffer.
func peekLine(in *bufio.Reader) ([]byte, error) {
	for n := 1; ; n++ {
		switch data, err := in.Peek(n); {
		case err == io.EOF:
			return data, nil
		case errors.Is(err, bufio.ErrBufferFull):
			return nil, nil
		case err != nil:
			return nil, err
		case data[n-1] == '\n' || data[n-1] == '\r':
			return data[:n-1], nil
		}
	}
}
