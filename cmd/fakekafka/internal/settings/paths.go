package settings

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path"
	"regexp"
	"strings"

	"github.com/fakekafka/fakekafka/internal/kafka/dockerimage"
	"github.com/fakekafka/fakekafka/internal/text/textfile"
)

const maxFileMiB = 1

// fileSystem finds a container's files on this machine. A nil *fileSystem is this machine's.
type fileSystem struct {
	hostPath   func(string) (string, error) // nil: paths stay as they are
	bitnami    bool
	inferred   bool   // the vendor is not known, so bitnami follows from the variables
	mountedDir string // Bitnami copies it into its configuration directory
	injected   bool   // the settings come from the server.properties in mountedDir
}

func newFileSystem(c Container) *fileSystem {
	vars := dockerimage.ReadVariables(c.Environ)
	return &fileSystem{
		hostPath:   c.HostPath,
		bitnami:    vars.AreBitnami(c.Vendor),
		inferred:   c.Vendor == dockerimage.AnyVendor,
		mountedDir: cmp.Or(vars["KAFKA_MOUNTED_CONF_DIR"], "/bitnami/kafka/config"),
	}
}

// locate returns where a file is on this machine. It prefers a place at which the file exists, and
// then one that is mounted.
func (f *fileSystem) locate(name string) (found string, err error) {
	if f == nil {
		return name, nil
	}
	places := []string{name}
	if rest, ok := strings.CutPrefix(name, bitnamiConfigDir); ok && f.bitnami {
		places = []string{path.Join(f.mountedDir, rest), "/opt/bitnami/kafka/conf/" + rest, name}
	}
	for _, place := range places {
		if f.hostPath != nil {
			if place, err = f.hostPath(place); err != nil {
				continue
			}
		}
		if _, err := os.Stat(place); err == nil {
			return place, nil
		}
		found = cmp.Or(found, place)
	}
	if found != "" {
		return found, nil
	}
	return "", err
}

// readFile reads the file that the entry names.
func (e entry) readFile() ([]byte, error) {
	if strings.Contains(e.value, "-----BEGIN") { // an error would print the key
		return nil, errors.New("give the path of a file, not its content")
	}
	name, err := e.files.locate(e.value)
	if err != nil {
		return nil, err
	}
	if info, err := os.Stat(name); err == nil && !info.Mode().IsRegular() { // opening a pipe would block
		return nil, fmt.Errorf("%s is not a file", name)
	}
	return textfile.Read(name, maxFileMiB)
}

// readText is readFile for a text file.
func (e entry) readText() (string, error) {
	data, err := e.readFile()
	if err != nil {
		return "", err
	}
	return textfile.Decode(data)
}

// secret returns the entry's value, or the content of its file if it is indirect. An error omits the
// file's name, because people put the password itself there by mistake.
func (e entry) secret() (string, error) {
	if !e.indirect {
		return strings.TrimSpace(e.value), nil
	}
	text, err := e.readText()
	if err == nil {
		err = textfile.Check(text)
	}
	if err != nil {
		name := regexp.QuoteMeta(strings.TrimPrefix(e.value, secretsDir+"/"))
		if path.IsAbs(name) {
			name = regexp.QuoteMeta(path.Base(e.value))
		}
		cause := regexp.MustCompile(`(^|[ /\\"])`+strings.ToValidUTF8(name, ".")+`($|[ :;,"])`).ReplaceAllString(err.Error(), "${1}NAME${2}")
		return "", fmt.Errorf("%s must name a file that holds the value: %s", e.label, cause)
	}
	return strings.TrimSpace(text), nil
}
