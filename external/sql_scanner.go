package external

import (
	"bytes"
	"database/sql"
	"database/sql/driver"
)

// scanningRows is a separate type because database/sql does not call Next if its methods exist.
type scanningRows struct {
	*rows
	scanner driver.RowsColumnScanner
}

// withScanner adds the methods of driver.RowsColumnScanner if the driver's rows have them.
func (r *rows) withScanner() driver.Rows {
	if scanner, ok := r.next.(driver.RowsColumnScanner); ok {
		return scanningRows{r, scanner}
	}
	return r
}

func (r scanningRows) NextRow() error { return r.session.use(r.scanner.NextRow) }

func (r scanningRows) ScanColumn(ctx driver.ScanContext, index int, dest any) error {
	return r.session.use(func() error {
		err := r.scanner.ScanColumn(ctx, index, dest)
		if raw, ok := dest.(*sql.RawBytes); ok && err == nil { // a crash may free the driver's buffers
			*raw = bytes.Clone(*raw)
		}
		return err
	})
}
