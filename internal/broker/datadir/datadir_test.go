package datadir

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/testkit/long"
	"github.com/fakekafka/fakekafka/partitionlog"
)

const (
	testTime  = 1_700_000_000_000
	testID    = "e3b98a4da31a127d4bde6e43033f66ba" // the ID that a repair derives for topic "t"
	firstFile = "logs/t-0/00000000000000000000.1.log"
)

var errFull = errors.New("no space left on device")

// fixture is an open directory with one log.
type fixture struct {
	*partitionlog.Log
	t       *testing.T
	dir     *Dir
	files   *Log
	leftOut []LeftOut
	logged  bytes.Buffer
}

func open(t *testing.T, path string, o Options) *fixture {
	t.Helper()
	cfg := partitionlog.DefaultConfig()
	cfg.CleanupCompact, cfg.TransactionVerification = true, false
	return openWithin(t, path, o, cfg, Budget{Now: testTime})
}

func openWithin(t *testing.T, path string, o Options, cfg partitionlog.Config, b Budget) *fixture {
	t.Helper()
	d, err := Open(path, o)
	require.NoError(t, err)
	f := &fixture{Log: partitionlog.New(cfg, testTime, nil), t: t, dir: d}
	f.leftOut, err = d.ReadLogs([]Target{{testID, "t", 0, f.Log, true}}, b)
	require.NoError(t, err)
	f.files, _ = d.Attach(f.Log, testID, "t", 0)
	require.NoError(t, d.Start(slog.New(slog.NewTextHandler(&f.logged, nil)), nil))
	t.Cleanup(f.close)
	return f
}

func (f *fixture) close() {
	f.files.Close()
	require.NoError(f.t, f.dir.Close())
}

// kill releases the directory without a checkpoint.
func (f *fixture) kill() {
	f.files.appended = false
	f.close()
}

func batch(t *testing.T, key string, size int, o partitionlog.BatchOptions) []byte {
	b, err := partitionlog.BuildBatch([]partitionlog.Record{{Timestamp: testTime, Key: []byte(key), Value: bytes.Repeat([]byte("v"), size)}}, o)
	require.NoError(t, err)
	return b
}

func (f *fixture) produce(n, size int) {
	f.t.Helper()
	for range n {
		_, err := f.Append(testTime, batch(f.t, "k", size, partitionlog.BatchOptions{}), partitionlog.AppendOptions{})
		require.Nil(f.t, err)
	}
}

func contents(t *testing.T, root string) map[string]string {
	all := map[string]string{}
	require.NoError(t, fs.WalkDir(os.DirFS(root), ".", func(name string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() || name == reserveFile || name == lockFile || name == ignoreFile {
			return err
		}
		data, err := os.ReadFile(filepath.Join(root, name))
		all[name] = string(data)
		return err
	}))
	return all
}

func write(t *testing.T, root string, files map[string]string) string {
	for name, data := range files {
		require.NoError(t, os.MkdirAll(filepath.Dir(filepath.Join(root, name)), 0o700))
		require.NoError(t, os.WriteFile(filepath.Join(root, name), []byte(data), 0o600))
	}
	return root
}

func requireRejected(t *testing.T, root, message string, context ...any) {
	t.Helper()
	before := contents(t, root)
	d, err := Open(root, Options{})
	if err == nil {
		log := partitionlog.New(partitionlog.DefaultConfig(), testTime, nil)
		_, err = d.ReadLogs([]Target{{testID, "t", 0, log, true}}, Budget{Now: testTime})
		require.NoError(t, d.Close())
	}
	require.ErrorContains(t, err, message, context...)
	require.Equal(t, before, contents(t, root))
}

func TestTornTailIsTrimmedAndLogged(t *testing.T) {
	root := t.TempDir()
	f := open(t, root, Options{})
	f.produce(2, 1000)
	f.kill()
	whole := contents(t, root)
	data, zeros := whole[firstFile], strings.Repeat("\x00", 4096)
	half := len(data) / 2
	torn := []string{data[:len(data)-1], data[:half] + zeros, data[:3*sectorSize] + zeros}
	for n := 1; n < 80; n++ {
		torn = append(torn, data[:half+n])
	}
	for _, whole[firstFile] = range torn {
		f = open(t, write(t, root, whole), Options{})
		require.EqualValues(t, 1, f.End())
		require.Contains(t, f.logged.String(), "trimmed an incomplete write")
		f.produce(1, 1000)
		f.kill()
		require.Equal(t, data, contents(t, root)[firstFile])
	}
}

func TestEveryDamagedByteIsDetected(t *testing.T) {
	long.Only(t)
	t.Parallel()
	for _, killed := range []bool{false, true} {
		root := t.TempDir()
		f := open(t, root, Options{})
		f.produce(2, 10)
		if killed {
			f.kill()
		}
		f.close()
		for name, data := range contents(t, root) {
			for at := range len(data) {
				if in := at % (len(data) / 2); killed && name == firstFile && in >= lengthEnd && in < lengthEnd+4 {
					continue // only a checkpoint covers the leader epoch
				}
				changed := []byte(data)
				changed[at] ^= 0x40
				write(t, root, map[string]string{name: string(changed)})
				requireRejected(t, root, name+" is damaged", "byte %d, killed %v", at, killed)
			}
			write(t, root, map[string]string{name: data})
		}
	}
}

func TestUnusableDirectoryIsLeftUntouched(t *testing.T) {
	root := t.TempDir()
	f := open(t, root, Options{})
	f.produce(2, 10)
	requireRejected(t, root, "another fakekafka cluster is using it")
	f.close()
	for message, change := range map[string]func(map[string]string){
		"format version 2":                  func(m map[string]string) { m[formatFile] = formatPrefix + "2\n" },
		"not a fakekafka data directory":    func(m map[string]string) { delete(m, formatFile) },
		"catalog is damaged: the file is m": func(m map[string]string) { delete(m, catalogFile) },
		"it ends before the entry":          func(m map[string]string) { m[catalogFile] = string(encodeLine(tables{})) },
		"missing or empty":                  func(m map[string]string) { m[catalogFile] = "" },
		".log is damaged: the file is miss": func(m map[string]string) { delete(m, firstFile) },
		"it has 100 bytes instead of":       func(m map[string]string) { m[firstFile] = m[firstFile][:100] },
		"no segment file": func(m map[string]string) {
			m[catalogFile] += string(encodeLine(tables{"segments": {testID + "/0/1": marshal(segmentEntry{File: "../x"})}}))
		},
	} {
		files := contents(t, root)
		change(files)
		requireRejected(t, write(t, t.TempDir(), files), message)
	}
}

func TestCatalogSavedByAnEditorLosesNothing(t *testing.T) {
	root := t.TempDir()
	f := open(t, root, Options{})
	f.produce(2, 10)
	f.kill()
	files := contents(t, root)
	text := files[catalogFile]
	for _, files[catalogFile] = range []string{strings.TrimSpace(text), text + "\n \n", strings.ReplaceAll(text, "\n", " \r\n")} {
		f = open(t, write(t, root, files), Options{})
		f.produce(1, 10)
		f.close()
		require.Equal(t, f.state(), stateOf(t, contents(t, root)))
		require.EqualValues(t, 3, f.End())
	}
}

func TestFilesArePrivate(t *testing.T) {
	root := t.TempDir()
	open(t, root, Options{Fsync: true}).produce(1, 1)
	require.NoError(t, filepath.Walk(root, func(name string, info fs.FileInfo, err error) error {
		require.True(t, runtime.GOOS == "windows" || info.Mode().Perm()&0o077 == 0, "%s: %s", name, info.Mode())
		return err
	}))
}

func TestRemovedRecordsFreeDiskSpace(t *testing.T) {
	for name, remove := range map[string]func(*fixture){
		"retention":    func(f *fixture) { f.ApplyRetention(2 * testTime) },
		"compaction":   func(f *fixture) { f.Roll(testTime); _, _ = f.Compact(testTime, nil) },
		"memory limit": func(f *fixture) { f.DropOldest(testTime, 95_000) },
		"deletion":     func(f *fixture) { f.files.Close(); f.dir.DeleteTopic(testID, []*Log{f.files}) },
	} {
		root := t.TempDir()
		f := open(t, root, Options{})
		f.produce(100, 1000)
		remove(f)
		f.files.Changed()
		require.NoError(t, f.dir.Flush())
		require.Less(t, len(fmt.Sprint(contents(t, root))), 15_000, name)
	}
}

func TestCatalogStaysSmallAndKeepsUnknownTables(t *testing.T) {
	const future, busy Table[string] = "future", "busy"
	root := t.TempDir()
	f := open(t, root, Options{})
	Put(f.dir, future, "key", "value")
	f.close()
	f = open(t, root, Options{})
	for i := range 50 {
		Put(f.dir, busy, "key", fmt.Sprintf("%100000d", i))
		require.NoError(t, f.dir.Flush())
	}
	f.close()
	require.Less(t, len(contents(t, root)[catalogFile]), 2*catalogSlack)
	f = open(t, root, Options{})
	for table, want := range map[Table[string]]string{future: "value", busy: "49"} {
		got, err := Read(f.dir, table)
		require.NoError(t, err)
		require.Equal(t, want, strings.TrimSpace(got["key"]))
	}
}
