// Package textfile reads the files that users provide, in the encodings that their editors write.
package textfile

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// BOM is the byte order mark in UTF-8.
const BOM = "\ufeff"

// IsUTF16 reports whether data starts with a byte order mark of UTF-16, which Windows PowerShell
// writes for "> file".
func IsUTF16(data []byte) bool {
	return bytes.HasPrefix(data, []byte("\xff\xfe")) || bytes.HasPrefix(data, []byte("\xfe\xff"))
}

// NewReader removes a leading byte order mark, and converts UTF-16 with such a mark to UTF-8. It
// leaves other input unchanged.
func NewReader(r io.Reader) io.Reader {
	return transform.NewReader(r, unicode.BOMOverride(transform.Nop))
}

// Decode decodes UTF-8, UTF-16 with a byte order mark, or else ISO 8859-1, which is Java's default.
func Decode(data []byte) (string, error) {
	data, err := io.ReadAll(NewReader(bytes.NewReader(data)))
	switch {
	case err != nil:
		return "", err
	case bytes.IndexByte(data, 0) >= 0:
		return "", errors.New("the file is not text; save it as UTF-8")
	case utf8.Valid(data):
		return string(data), nil
	}
	var text strings.Builder
	for _, b := range data {
		text.WriteRune(rune(b))
	}
	return text.String(), nil
}

// ReadText is Read followed by Decode.
func ReadText(path string, maxMiB int) (string, error) {
	data, err := Read(path, maxMiB)
	if err != nil {
		return "", err
	}
	return Decode(data)
}

// Read returns the bytes of a file, or an error if it has more than maxMiB mebibytes.
func Read(path string, maxMiB int) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	data, err := io.ReadAll(io.LimitReader(f, int64(maxMiB)<<20+1))
	if len(data) > maxMiB<<20 {
		return nil, fmt.Errorf("%s is larger than %d MiB", path, maxMiB)
	}
	return data, err
}
