package main

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
)

// A file is a file of the test module.
type file struct{ name, text string }

// write creates files in the test module.
func (p *project) write(files []file) error {
	p.written = append(p.written, files...)
	return writeNew(p.testDir, files)
}

// writeNew creates files in dir, in their order. It accepts an existing file only if that has the
// same contents. After an error, it removes what it has created.
func writeNew(dir string, files []file) (err error) {
	var created []string
	defer func() {
		for i := len(created) - 1; err != nil && i >= 0; i-- {
			os.Remove(created[i])
		}
	}()
	if !exists(dir) {
		if err := os.Mkdir(dir, 0o777); err != nil {
			return err
		}
		created = append(created, dir)
	}
	for _, f := range files {
		name := filepath.Join(dir, f.name)
		w, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o666)
		if errors.Is(err, fs.ErrExist) {
			if old, _ := os.ReadFile(name); string(old) == f.text {
				continue
			}
			return fmt.Errorf("%s already exists; move it away, and run this command again", name)
		}
		if err != nil {
			return err
		}
		created = append(created, name)
		_, err = w.WriteString(f.text)
		if err := errors.Join(err, w.Close()); err != nil {
			return err
		}
	}
	return nil
}

// replaceFile changes a file by a rename, so that a failed write leaves the old contents.
func replaceFile(name, text string) error {
	info, err := os.Stat(name)
	if err != nil {
		return err
	}
	w, err := os.CreateTemp(filepath.Dir(name), ".setup-")
	if err != nil {
		return err
	}
	defer os.Remove(w.Name())
	_, err = w.WriteString(text)
	if err := errors.Join(err, w.Close(), os.Chmod(w.Name(), info.Mode())); err != nil {
		return err
	}
	return os.Rename(w.Name(), name)
}

func exists(name string) bool {
	_, err := os.Stat(name)
	return err == nil
}

func sameFile(a, b string) bool {
	infoA, errA := os.Stat(a)
	infoB, errB := os.Stat(b)
	return errA == nil && errB == nil && os.SameFile(infoA, infoB)
}
