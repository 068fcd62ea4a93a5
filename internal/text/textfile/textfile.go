// Package textfile reads the files that users provide, in the encodings that their editors write.
package textfile

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// NewReader removes a leading byte order mark, and converts UTF-16 with such a mark to UTF-8. It
// leaves other input unchanged.
func NewReader(r io.Reader) io.Reader {
	return transform.NewReader(r, unicode.BOMOverride(transform.Nop))
}

// Decode decodes UTF-8, or UTF-16 with a byte order mark. It replaces any other byte with U+FFFD,
// so that such a byte in a comment does no harm. Pass the text that matters to [Check].
func Decode(data []byte) (string, error) {
	text, _, err := transform.Bytes(transform.Chain(unicode.BOMOverride(transform.Nop), unicode.UTF8.NewDecoder()), data)
	if bytes.IndexByte(text, 0) >= 0 {
		return "", errors.New("the file is not text; save it as UTF-8")
	}
	return string(text), err
}

// Check returns an error if a part of Decode's result was in another encoding.
func Check(text string) error {
	if strings.Contains(text, "\ufffd") {
		return errors.New("a character is not valid UTF-8; retype it, and save the file as UTF-8")
	}
	return nil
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
