package datadir

import (
	"maps"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// Logged returns the log of the directory's start.
func (f *Fixture) Logged() string { return f.logged.String() }

// removals are the changes that delete FirstFile from the log of twoSegments.
var removals = map[string]func(*Fixture){
	"retention":    func(f *Fixture) { f.ApplyRetention(2 * Now) },
	"compaction":   func(f *Fixture) { _, _ = f.Compact(Now, nil) },
	"memory limit": func(f *Fixture) { f.DropOldest(Now, 9000) },
	"deletion":     func(f *Fixture) { f.files.Close(); f.dir.DeleteTopic(testID, []*Log{f.files}) },
}

func twoSegments(t *testing.T, root string, o Options) *Fixture {
	f := OpenLog(t, root, o)
	f.Produce(10, 1000)
	f.Roll(Now)
	f.Produce(1, 1)
	return f
}

func (f *Fixture) apply(change func(*Fixture)) {
	change(f)
	f.files.Changed()
	require.NoError(f.t, f.dir.Flush())
}

// killsDuring returns the files that a kill leaves before and after each write of a change.
func killsDuring(t *testing.T, change func(*Fixture)) (kills []map[string]string) {
	root := t.TempDir()
	f := twoSegments(t, root, Options{WriteAt: func(file *os.File, b []byte, at int64) (int, error) {
		kills = append(kills, Contents(t, root))
		defer func() { kills = append(kills, Contents(t, root)) }()
		return file.WriteAt(b, at)
	}})
	kills = nil
	f.apply(change)
	return kills
}

func TestStartSetsAsideAFileThatWasPutBack(t *testing.T) {
	for name, remove := range removals {
		root := t.TempDir()
		f := twoSegments(t, root, Options{})
		original := Contents(t, root)[FirstFile]
		f.apply(remove)
		root = WriteFiles(t, t.TempDir(), Contents(t, root)) // as after a kill
		require.NoFileExists(t, filepath.Join(root, FirstFile), name)

		for _, folder := range []string{"set-aside/1", "set-aside/2"} {
			f = OpenLog(t, WriteFiles(t, root, map[string]string{FirstFile: original + folder}), Options{})
			f.Close()
			require.Contains(t, f.Logged(), "level=WARN", name)
			require.Contains(t, f.Logged(), FirstFile, name)
			require.Contains(t, f.Logged(), filepath.Base(filepath.Dir(folder)), name)
			require.NoFileExists(t, filepath.Join(root, FirstFile), name)
		}
		require.Equal(t, original+"set-aside/1", Contents(t, root)["set-aside/1/"+FirstFile], name)
		require.Equal(t, original+"set-aside/2", Contents(t, root)["set-aside/2/"+FirstFile], name)
		require.Empty(t, OpenLog(t, root, Options{}).Logged(), name)
	}
}

func TestStartSilentlyDeletesWhatAKillHasLeft(t *testing.T) {
	for name, remove := range removals {
		deleted := 0
		for _, files := range killsDuring(t, remove) {
			root := WriteFiles(t, t.TempDir(), files)
			f := OpenLog(t, root, Options{})
			require.Empty(t, f.Logged(), name)
			require.Len(t, Contents(t, root), 2+len(f.files.files), name)
			f.Close()
			if _, kept := Contents(t, root)[FirstFile]; kept || files[FirstFile] == "" {
				continue
			}
			deleted++
			OpenLog(t, WriteFiles(t, root, map[string]string{FirstFile: files[FirstFile]}), Options{})
			require.Equal(t, files[FirstFile], Contents(t, root)["set-aside/1/"+FirstFile], "%s: put back later", name)
		}
		require.NotZero(t, deleted, name)
	}
}

// KilledBeforeDeletion returns a directory whose catalog has just stopped listing FirstFile.
func KilledBeforeDeletion(t *testing.T) map[string]string {
	var last map[string]string
	for _, files := range killsDuring(t, removals["compaction"]) {
		if files[FirstFile] != "" {
			last = files
		}
	}
	return maps.Clone(last)
}

func TestStartKeepsADisposableFileThatHasGrown(t *testing.T) {
	files := KilledBeforeDeletion(t)
	files[FirstFile] += "more"
	root := WriteFiles(t, t.TempDir(), files)
	OpenLog(t, root, Options{})
	require.Equal(t, files[FirstFile], Contents(t, root)["set-aside/1/"+FirstFile])
}

func TestFileThatCannotBeSetAsideStays(t *testing.T) {
	root := t.TempDir()
	twoSegments(t, root, Options{}).Close()
	other := strings.Replace(FirstFile, "0.1.log", "7.1.log", 1)
	f := OpenLog(t, WriteFiles(t, root, map[string]string{other: "records", "set-aside": "not a folder"}), Options{})
	require.Contains(t, f.Logged(), "cannot set aside")
	f.apply(removals["deletion"])
	require.Equal(t, "records", Contents(t, root)[other])
}

func TestFailedWriteLeavesNoDisposableFile(t *testing.T) {
	root, full := t.TempDir(), false
	f := twoSegments(t, root, Options{WriteAt: func(file *os.File, b []byte, at int64) (int, error) {
		if full && strings.HasSuffix(file.Name(), ".log") {
			return 0, errFull
		}
		return file.WriteAt(b, at)
	}})
	full = true
	f.apply(removals["compaction"])
	require.ErrorIs(t, f.dir.Recover(f.files.Save), errFull)
	full = false
	require.NoError(t, f.dir.Recover(f.files.Save))
	disposable, err := Read(f.dir, Disposable)
	require.NoError(t, err)
	require.Empty(t, disposable)
}

func TestLinkToAPartitionFolderIsKept(t *testing.T) {
	root, elsewhere := t.TempDir(), filepath.Join(t.TempDir(), "t-0")
	twoSegments(t, root, Options{}).Close()
	require.NoError(t, os.Rename(filepath.Join(root, "logs/t-0"), elsewhere))
	err := os.Symlink(elsewhere, filepath.Join(root, "logs/t-0"))
	if err != nil && runtime.GOOS == "windows" {
		return // only a privileged user can create a link
	}
	require.NoError(t, err)
	f := OpenLog(t, root, Options{})
	f.apply(removals["compaction"])
	f.Close()
	require.Equal(t, f.State(), OpenLog(t, root, Options{}).State())
}

func TestInitializationOverwritesOnlyItsOwnFiles(t *testing.T) {
	root := t.TempDir()
	d, err := Open(root, Options{})
	require.NoError(t, err)
	require.NoError(t, d.Close())
	initial := Contents(t, root)
	for name, own := range map[string]string{CatalogFile: initial[CatalogFile], formatFile + TempSuffix: initial[formatFile]} {
		RequireRejected(t, WriteFiles(t, t.TempDir(), map[string]string{name: "mine"}), "not a fakekafka data directory")
		for _, interrupted := range []string{"", own[:5], own, strings.Repeat("\x00", len(own))} {
			OpenLog(t, WriteFiles(t, t.TempDir(), map[string]string{name: interrupted}), Options{})
		}
	}
}

func TestOtherFilesAreNoLoadMarkers(t *testing.T) {
	markers := LoadMarkers(WriteFiles(t, t.TempDir(), map[string]string{
		"loading/orders": "", "loading/orders.jsonl": "{}", "loading/+names/notes": "some text",
	}))
	topics, err := markers.Topics()
	require.NoError(t, err)
	require.Equal(t, []string{"orders"}, topics)
}
