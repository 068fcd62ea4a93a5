//go:build !go1.27

package external

import "database/sql/driver"

// withScanner returns r, because drivers cannot scan columns before Go 1.27.
func (r *rows) withScanner() driver.Rows { return r }
