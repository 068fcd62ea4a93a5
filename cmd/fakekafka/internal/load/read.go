package load

import (
	"cmp"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/fakekafka/fakekafka/internal/core/clusterspec"
	"github.com/fakekafka/fakekafka/internal/core/schemas"
	"github.com/fakekafka/fakekafka/internal/text/jsonl"
)

// maxImpliedPartitions limits the size of a topic that a "partition" field can create.
const maxImpliedPartitions = 10_000

// loadFile is the file of one -load.
type loadFile struct {
	path, topic string // the topic is empty without TOPIC=
	format      jsonl.Format
	linesBefore int // in the earlier files
}

func (file *loadFile) stem() string {
	return strings.TrimSuffix(filepath.Base(file.path), filepath.Ext(file.path))
}

// hasName reports whether the name in a -load-format stands for this file.
func (file *loadFile) hasName(name string) bool {
	return filepath.Clean(name) == filepath.Clean(file.path) || name == filepath.Base(file.path) || name == cmp.Or(file.topic, file.stem())
}

// Read parses all files, before the cluster starts.
func Read(o Options, cluster clusterspec.Spec, log *slog.Logger) (*Input, error) {
	in := &Input{Options: o, partitions: cluster.DefaultPartitions(), partitionsGiven: cluster.Settings["num.partitions"].Value != ""}
	return in, in.read(log)
}

func (in *Input) read(log *slog.Logger) error {
	in.files, in.topics, in.checkedOnly = nil, map[string]*topicLoad{}, false
	for _, value := range in.Files {
		topic, path, named := strings.Cut(value, "=")
		isURL := strings.Contains(topic, "://") // an error must not print the part after "token=" alone
		if _, err := os.Stat(value); err == nil || !named || isURL {
			topic, path = "", value
		}
		in.files = append(in.files, loadFile{path: path, topic: topic})
	}
	if err := in.setFormats(); err != nil {
		return err
	}
	return in.readFiles(in.keepWhileSmall(), log)
}

// keeper spools a record for its topic, or leaves it out.
type keeper func(topic string, r *jsonl.Record) error

func (in *Input) readFiles(keep keeper, log *slog.Logger) error {
	lines := 0
	for i := range in.files {
		file := &in.files[i]
		file.linesBefore = lines
		last, err := in.readFile(file, keep, log)
		if err != nil {
			return fmt.Errorf("-load %s: %w", file.path, err)
		}
		lines += last
	}
	return nil
}

// ReadAgain repeats Read for a reset, because Apply frees the records that it has produced.
func (in *Input) ReadAgain(log *slog.Logger) error {
	if err := in.checkRepeatable(); err != nil {
		return err
	}
	return in.read(log)
}

// checkRepeatable returns an error if a file cannot be read a second time.
func (in *Input) checkRepeatable() error {
	for _, file := range in.files {
		// On some systems, opening /dev/stdin or /dev/fd/N continues at the end of a regular file.
		isDescriptor := file.path == "/dev/stdin" || strings.HasPrefix(file.path, "/dev/fd/")
		if info, err := os.Stat(file.path); err != nil {
			return fmt.Errorf("-load: %w", err)
		} else if isDescriptor || !info.Mode().IsRegular() {
			return fmt.Errorf("-load %s: a reset reads the records again, so they must be in a regular file", file.path)
		}
	}
	return nil
}

// setFormats applies each -load-format. One for a single file overrides those for all files.
func (in *Input) setFormats() error {
	for _, single := range []bool{false, true} {
		for _, value := range in.Formats {
			cut := strings.LastIndex(value, "=")
			if (cut >= 0) != single {
				continue
			}
			used := false
			for i := range in.files {
				if file := &in.files[i]; !single || file.hasName(value[:cut]) {
					if err := file.format.Set(value[cut+1:]); err != nil {
						return fmt.Errorf("-load-format %s: %w", value, err)
					}
					used = true
				}
			}
			if !used {
				return fmt.Errorf("-load-format %s matches no -load; write WORDS or FILE=WORDS, where the words are %s", value, jsonl.FormatWords)
			}
		}
	}
	return nil
}

// readFile adds a file's records to their topics, and returns the line of the last one.
func (in *Input) readFile(file *loadFile, keep keeper, log *slog.Logger) (lastLine int, err error) {
	input, err := os.Open(file.path)
	if err != nil {
		return 0, err
	}
	defer input.Close()
	var size int64 // a pipe has none
	if info, err := input.Stat(); err == nil && info.Mode().IsRegular() {
		size = info.Size()
	}
	reader := jsonl.NewReader(
		&progressReader{Reader: input, progress: newProgress(log, "reading records", size, "file", file.path)},
		jsonl.Options{Format: file.format, Warn: func(text string) { log.Warn(fmt.Sprintf("-load %s: %s", file.path, text)) }})
	stem, firstHasTopic := file.stem(), false
	for {
		r, err := reader.Next()
		switch {
		case err == io.EOF && lastLine == 0:
			in.topic(cmp.Or(file.topic, stem))
			return 0, nil
		case err == io.EOF:
			return lastLine, nil
		case err != nil:
			return 0, err
		case lastLine == 0:
			firstHasTopic = r.Topic != ""
		case file.topic == "" && firstHasTopic != (r.Topic != ""):
			return 0, fmt.Errorf(`line %d: only some lines have a "topic"; add it to all, or use -load TOPIC=FILE`, r.Line)
		}
		lastLine, r.Line = r.Line, file.linesBefore+r.Line
		name := cmp.Or(file.topic, r.Topic, stem)
		in.topic(name).notePartition(&r)
		if err := keep(name, &r); err != nil {
			return 0, &jsonl.LineError{Line: lastLine, Element: r.Element, Err: err}
		}
	}
}

func (t *topicLoad) add(r *jsonl.Record) {
	// kcat's binary data is stored as it is, like base64.
	r.KeyForm.Binary = r.KeyForm.Binary || r.KeyForm.Schema == "" && !utf8.Valid(r.Key)
	r.ValueForm.Binary = r.ValueForm.Binary || r.ValueForm.Schema == "" && !utf8.Valid(r.Value)
	t.records.Add(r)
}

func (t *topicLoad) notePartition(r *jsonl.Record) {
	t.placed = t.placed || r.Partition != nil
	if r.Partition != nil && *r.Partition < maxImpliedPartitions {
		t.partitions = max(t.partitions, int(*r.Partition)+1)
	}
}

func (in *Input) topic(name string) *topicLoad {
	t := in.topics[name]
	if t == nil {
		t = &topicLoad{partitions: in.partitions}
		if name == schemas.Topic { // a schema registry needs one order for all its records
			t.partitions = 1
		}
		in.topics[name] = t
	}
	return t
}

// origin converts the line of a spooled record to its file and its line in that file.
func (in *Input) origin(line int) (string, int) {
	for _, file := range slices.Backward(in.files) {
		if file.linesBefore < line {
			return file.path, line - file.linesBefore
		}
	}
	return "", line
}
