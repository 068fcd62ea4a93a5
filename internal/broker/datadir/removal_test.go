//go:build unix

package datadir

import (
	"log/slog"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/partitionlog"
)

// abandon releases a directory that can no longer be written.
func (f *Fixture) abandon() {
	f.files.Close()
	_ = f.dir.Close()
}

func (f *Fixture) tryProduce() *partitionlog.AppendError {
	_, err := f.Append(Now, batch(f.t, "k", 1, partitionlog.BatchOptions{}), partitionlog.AppendOptions{})
	return err
}

func TestRemovalStopsWrites(t *testing.T) {
	remove := func(name string) func(*testing.T, string) {
		return func(t *testing.T, root string) { require.NoError(t, os.RemoveAll(filepath.Join(root, name))) }
	}
	accidents := map[string]func(t *testing.T, root string){
		"directory removed": remove(""),
		"logs removed":      remove(LogsDir),
		"folder removed":    remove("logs/t-0"),
		"segment removed":   remove(FirstFile),
		"segment emptied":   func(t *testing.T, root string) { WriteFiles(t, root, map[string]string{FirstFile: ""}) },
		"directory moved":   func(t *testing.T, root string) { require.NoError(t, os.Rename(root, root+".old")) },
		"directory replaced by a copy": func(t *testing.T, root string) {
			require.NoError(t, os.Rename(root, root+".old"))
			require.NoError(t, os.CopyFS(root, os.DirFS(root+".old")))
		},
		"directory taken by another cluster": func(t *testing.T, root string) {
			remove("")(t, root)
			OpenLog(t, root, Options{}).Produce(1, 1)
		},
	}
	nextWrites := map[string]func(*Fixture){
		"open file":   func(*Fixture) {},
		"closed file": func(f *Fixture) { f.files.closeActive() },
		"new segment": func(f *Fixture) { f.Roll(Now) },
	}
	for accident, happen := range accidents {
		for next, prepare := range nextWrites {
			t.Run(accident+"/"+next, func(t *testing.T) {
				parent := t.TempDir()
				root := filepath.Join(parent, "data")
				f := OpenLog(t, root, Options{})
				defer f.abandon()
				f.Produce(1, 1)
				happen(t, root)
				before := Contents(t, parent)
				prepare(f)
				for range 2 {
					require.NotNil(t, f.tryProduce())
					require.ErrorIs(t, f.dir.Recover(f.files.Save), ErrRemoved)
					require.ErrorIs(t, f.dir.Err(), ErrRemoved)
				}
				f.abandon()
				require.Equal(t, before, Contents(t, parent))
			})
		}
	}
}

func TestWritesResumeWhenFilesAreMovedBack(t *testing.T) {
	for _, name := range []string{"", LogsDir, FirstFile} {
		root := filepath.Join(t.TempDir(), "data")
		f := OpenLog(t, root, Options{})
		f.Produce(1, 1)
		require.NoError(t, os.Rename(filepath.Join(root, name), root+".old"))
		require.NotNil(t, f.tryProduce(), name)
		require.ErrorIs(t, f.dir.Recover(f.files.Save), ErrRemoved, name)

		require.NoError(t, os.Rename(root+".old", filepath.Join(root, name)))
		require.NoError(t, f.dir.Recover(f.files.Save), name)
		require.Nil(t, f.tryProduce(), name)
		f.abandon()
	}
}

func TestRemovedDirectoryIsNotCreatedAgain(t *testing.T) {
	root := filepath.Join(t.TempDir(), "data")
	f := OpenLog(t, root, Options{})
	defer f.abandon()
	require.NoError(t, os.RemoveAll(root))
	require.NotNil(t, f.tryProduce())
	require.Error(t, LoadMarkers(root).Mark("t"))
	require.NoDirExists(t, root)
}

func TestReplacedCatalogStopsWrites(t *testing.T) {
	for _, name := range []string{CatalogFile, lockFile} {
		root := t.TempDir()
		f := OpenLog(t, root, Options{})
		require.NoError(t, os.Remove(filepath.Join(root, name)))
		if name == CatalogFile {
			WriteFiles(t, root, map[string]string{CatalogFile: "other"})
		}
		Put(f.dir, Features, "f", 1)
		require.ErrorIs(t, f.dir.Flush(), ErrRemoved)
		require.NotNil(t, f.tryProduce())
		f.abandon()
	}
}

func TestRemovedCatalogIsWrittenAgain(t *testing.T) {
	for _, next := range []func(*Dir) error{
		(*Dir).Close,
		func(d *Dir) error { Put(d, Features, "f", 1); return d.Flush() },
	} {
		root := t.TempDir()
		f := OpenLog(t, root, Options{})
		f.Produce(2, 1)
		require.NoError(t, os.Remove(filepath.Join(root, CatalogFile)))
		require.NoError(t, next(f.dir))
		require.Equal(t, f.State(), stateOf(t, Contents(t, root)))
		f.abandon()
	}
}

func TestWritesResumeWhenFilesAreBack(t *testing.T) {
	for _, name := range []string{"", "logs/t-0", FirstFile} {
		root, away := filepath.Join(t.TempDir(), "data"), filepath.Join(t.TempDir(), "away")
		f := OpenLog(t, root, Options{})
		f.Produce(1, 1)
		require.NoError(t, os.Rename(filepath.Join(root, name), away))
		require.NotNil(t, f.tryProduce())
		require.NoError(t, os.Rename(away, filepath.Join(root, name)))
		require.NoError(t, f.dir.Recover(f.files.Save))
		f.Produce(1, 1)
		require.Equal(t, f.State(), stateOf(t, Contents(t, root)))
	}
}

func TestWritesResumeWhenDamagedTopicIsDeleted(t *testing.T) {
	root := t.TempDir()
	f := OpenLog(t, root, Options{})
	f.Produce(1, 1)
	require.NoError(t, os.RemoveAll(filepath.Join(root, "logs/t-0")))
	require.NotNil(t, f.tryProduce())
	f.files.Close()
	f.dir.DeleteTopic(testID, []*Log{f.files})
	require.NoError(t, f.dir.Recover(f.files.Save))
	require.NoError(t, f.dir.Err())
}

// BenchmarkAppend compares a whole append of 1 KiB with the check for removal that it includes.
func BenchmarkAppend(b *testing.B) {
	d, err := Open(b.TempDir(), Options{})
	require.NoError(b, err)
	defer d.Close()
	l, _ := d.Attach(partitionlog.New(partitionlog.DefaultConfig(), Now, nil), testID, "t", 0)
	defer l.Close()
	require.NoError(b, d.Start(slog.New(slog.DiscardHandler), nil))
	data, err := partitionlog.BuildBatch([]partitionlog.Record{{Value: make([]byte, 1024)}}, partitionlog.BatchOptions{})
	require.NoError(b, err)
	require.NoError(b, l.save())
	for name, step := range map[string]func() error{
		"whole": func() error { return l.extendLast([][]byte{data}) },
		"check": func() error { return l.openActive(l.files[0]) },
	} {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				if err := step(); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}
