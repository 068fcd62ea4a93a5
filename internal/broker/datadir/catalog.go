package datadir

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"os"
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// tables maps a table name and a key to an entry. In a change, null deletes the entry.
type tables map[string]map[string]json.RawMessage

func (t tables) set(table, key string, value json.RawMessage) {
	if t[table] == nil {
		t[table] = map[string]json.RawMessage{}
	}
	t[table][key] = value
}

// catalog is a key-value store in one file. Each line is an atomic change with a checksum.
type catalog struct {
	entries tables // includes the staged entries
	staged  tables // not written yet
	live    int64  // approximate size of entries

	file         *os.File // nil if the file must be rewritten
	size         int64
	unterminated bool // the last line is valid but has no newline
}

// catalogSlack is how far the file may exceed twice its live entries before it is rewritten.
const catalogSlack = 1 << 20

func (c *catalog) apply(table, key string, value json.RawMessage) {
	if old, ok := c.entries[table][key]; ok {
		c.live -= int64(len(key) + len(old))
		delete(c.entries[table], key)
	}
	if value != nil && string(value) != "null" {
		c.live += int64(len(key) + len(value))
		c.entries.set(table, key, value)
	}
}

// stage sets an entry, or deletes it if value is nil. An unchanged entry is not written again.
func (c *catalog) stage(table, key string, value any) {
	var encoded json.RawMessage
	if value != nil {
		encoded = marshal(value)
	}
	if !bytes.Equal(c.entries[table][key], encoded) {
		c.apply(table, key, encoded)
		c.staged.set(table, key, encoded)
	}
}

func (c *catalog) closeFile() error {
	f := c.file
	if c.file = nil; f == nil {
		return nil
	}
	return f.Close()
}

func marshal(v any) []byte {
	data, err := json.Marshal(v)
	if err != nil {
		panic(err) // entries consist of integers and strings
	}
	return data
}

func encodeLine(change tables) []byte {
	body := marshal(change)
	return fmt.Appendf(nil, "%08x %s\n", crc32.Checksum(body, castagnoli), body)
}

func decodeLine(line []byte) (change tables, ok bool) {
	if line = bytes.TrimSpace(line); len(line) == 0 {
		return nil, true
	}
	sum, body, _ := bytes.Cut(line, []byte(" "))
	ok = string(sum) == fmt.Sprintf("%08x", crc32.Checksum(body, castagnoli)) && json.Unmarshal(body, &change) == nil
	return change, ok
}

// isTornLine reports whether an invalid line is an incomplete write, and not a complete line or one
// whose newline is damaged.
func isTornLine(line []byte) bool {
	last := len(line) - 1
	change, _ := decodeLine(line[:last])
	return line[last] == 0 || line[last] != '\n' && change == nil
}

func (d *Dir) loadCatalog() error {
	data, err := os.ReadFile(d.Path(CatalogFile))
	if errors.Is(err, fs.ErrNotExist) || err == nil && len(data) == 0 {
		return beyondRepair(CatalogFile, "the file is missing or empty")
	} else if err != nil {
		return err
	}
	c := &d.catalog
	c.entries, c.staged = tables{}, tables{}
	number := 0
	for line := range bytes.Lines(data) {
		number++
		change, ok := decodeLine(line)
		if !ok && isTornLine(line) && number > 1 { // the first line is never appended
			d.repairs = append(d.repairs, repair{CatalogFile, c.size, int64(len(data))})
			break
		} else if !ok {
			return damaged(CatalogFile, "line %d does not match its checksum", number)
		}
		c.unterminated = line[len(line)-1] != '\n'
		for table, entries := range change {
			for key, value := range entries {
				c.apply(table, key, value)
			}
		}
		c.size += int64(len(line))
	}
	return nil
}

// Flush writes the staged entries as one atomic change. After an error they stay staged. Before
// Start it does nothing.
func (d *Dir) Flush() error {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.flush()
}

func (d *Dir) flush() error {
	c := &d.catalog
	if d.closed {
		return fs.ErrClosed
	}
	if !d.started || len(c.staged) == 0 {
		return nil
	}
	if err := d.fail(d.checkCatalog()); err != nil {
		return err
	}
	err := d.fail(d.writeStaged())
	if err != nil && os.Remove(d.Path(reserveFile)) == nil {
		err = d.writeStaged()
	}
	if err != nil {
		return err
	}
	clear(c.staged)
	d.collectGarbage()
	// The deleted files stop being disposable at once, because a user may put them back after a kill.
	if len(c.staged) > 0 && d.writeStaged() == nil { // otherwise the next flush tries again
		clear(c.staged)
	}
	if c.size > 2*c.live+catalogSlack && d.Err() == nil {
		_ = d.rewriteCatalog() // the change is stored either way, and the next flush tries again
	}
	return nil
}

// checkCatalog returns an error if the next start would not find a change to the catalog. If only
// the catalog was removed, it writes the file again, because nothing could restore it later.
func (d *Dir) checkCatalog() error {
	if err := d.checkRoot(); err != nil || d.catalog.file == nil {
		return err
	}
	if _, err := os.Stat(d.Path(CatalogFile)); IsMissing(err) {
		return d.rewriteCatalog()
	}
	return d.checkOpenFile(CatalogFile, d.catalog.file, nil, d.catalog.size)
}

func (d *Dir) writeStaged() error {
	c := &d.catalog
	if c.file == nil || c.unterminated {
		return d.rewriteCatalog()
	}
	line := encodeLine(c.staged)
	// A power failure must not leave a catalog that names deleted files.
	err := d.extend(c.file, c.size, [][]byte{line}, d.options.Fsync || len(d.garbage) > 0)
	if err == nil {
		c.size += int64(len(line))
	} else if errors.Is(err, errPartialWrite) {
		_ = c.closeFile()
	}
	return err
}

// rewriteCatalog replaces the file with one that holds only the current entries.
func (d *Dir) rewriteCatalog() error {
	c := &d.catalog
	line, usable := encodeLine(c.entries), c.file != nil
	_ = c.closeFile() // Windows cannot replace an open file
	err := d.replaceFile(CatalogFile, line)
	if err == nil {
		c.size, c.unterminated, usable = int64(len(line)), false, true
	}
	if usable && !outOfDescriptors(err) { // that error can occur after the rename
		c.file, _ = d.pool.openFile(d.Path(CatalogFile), os.O_WRONLY) // nil causes another rewrite
	}
	return err
}
