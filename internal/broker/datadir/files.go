package datadir

import (
	"errors"
	"io/fs"
	"os"
	"path"
	"path/filepath"
)

// Path converts a slash-separated name inside the directory to a path of the operating system.
func (d *Dir) Path(name string) string { return filepath.Join(d.root, filepath.FromSlash(name)) }

// errPartialWrite means that a file ends with the remains of a failed write and must be replaced.
var errPartialWrite = errors.New("the partial write could not be removed")

// extend writes chunks at the end of a file of the given size. A failed write is undone.
func (d *Dir) extend(f *os.File, size int64, chunks [][]byte, fsync bool) (err error) {
	for i, at := 0, size; i < len(chunks) && err == nil; i++ {
		_, err = d.options.WriteAt(f, chunks[i], at)
		at += int64(len(chunks[i]))
	}
	if err == nil && fsync {
		err = f.Sync()
	}
	if err != nil && f.Truncate(size) != nil {
		return errors.Join(err, errPartialWrite)
	}
	return err
}

// createFile writes a whole file, or leaves none.
func (d *Dir) createFile(name string, chunks [][]byte, fsync bool) error {
	f, err := d.pool.openFile(d.Path(name), os.O_WRONLY|os.O_CREATE|os.O_TRUNC)
	if err != nil {
		return err
	}
	if err = errors.Join(d.extend(f, 0, chunks, fsync), f.Close()); err == nil && fsync {
		err = d.syncParents(name)
	}
	if err != nil {
		return errors.Join(err, os.Remove(d.Path(name)))
	}
	return nil
}

// makeFolder creates a folder and its parents, but never the data directory itself.
func (d *Dir) makeFolder(name string) error {
	if parent := path.Dir(name); parent != "." {
		if err := d.makeFolder(parent); err != nil {
			return err
		}
	}
	if err := os.Mkdir(d.Path(name), 0o700); !errors.Is(err, fs.ErrExist) {
		return err
	}
	return nil
}

// replaceFile replaces a file atomically.
func (d *Dir) replaceFile(name string, data []byte) error {
	if err := d.createFile(name+TempSuffix, [][]byte{data}, true); err != nil {
		return err
	}
	return d.RenameTemp(name)
}

// RenameTemp gives the file name+TempSuffix its final name.
func (d *Dir) RenameTemp(name string) error {
	if err := os.Rename(d.Path(name+TempSuffix), d.Path(name)); err != nil {
		return err
	}
	return d.syncParents(name)
}

// syncParents flushes the directory entries that lead to a file. It fails only for lack of a
// descriptor, because Windows and some shared file systems cannot flush a directory.
func (d *Dir) syncParents(name string) error {
	for d.options.Fsync && name != "." {
		name = path.Dir(name)
		if f, err := d.pool.openFile(d.Path(name), os.O_RDONLY); err == nil {
			_ = f.Sync()
			f.Close()
		} else if outOfDescriptors(err) {
			return err
		}
	}
	return nil
}
