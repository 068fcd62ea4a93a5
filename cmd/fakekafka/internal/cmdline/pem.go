package cmdline

import (
	"bytes"
	"errors"
	"fmt"
	"strings"

	"github.com/fakekafka/fakekafka/internal/security/keystore"
	"github.com/fakekafka/fakekafka/internal/text/textfile"
)

// readPEM reads a PEM file of at most 4 MiB. It accepts byte order marks, UTF-16, indentation and
// any line ending.
func readPEM(path string) ([]byte, error) {
	const begin = "-----BEGIN "
	if strings.Contains(path, begin) { // the error of Open would print the key
		return nil, errors.New("give the path of a file, not its content")
	}
	data, err := textfile.Read(path, 4)
	if err != nil {
		return nil, err
	}
	var text []byte
	for line := range bytes.FieldsFuncSeq(keystore.ASCII(data), func(r rune) bool { return r == '\r' || r == '\n' }) {
		text = append(append(text, bytes.TrimSpace(line)...), '\n')
	}
	if !bytes.Contains(text, []byte(begin)) {
		return nil, fmt.Errorf("%s is not a PEM file; for a JKS or PKCS #12 store, use the settings ssl.keystore.* and ssl.truststore.*", path)
	}
	return text, nil
}
