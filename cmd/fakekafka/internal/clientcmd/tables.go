package clientcmd

import (
	"bufio"
	"bytes"
	"cmp"
	"fmt"
	"io"
	"text/tabwriter"

	"github.com/fakekafka/fakekafka/internal/text/display"
)

// tables formats tables with an empty line between them.
type tables struct{ text bytes.Buffer }

// start begins a table with its first row.
func (t *tables) start(cells ...any) {
	if t.text.Len() > 0 {
		t.text.WriteByte('\n')
	}
	t.row(cells...)
}

// row adds a row. It escapes control characters, and shows an empty cell as "-".
func (t *tables) row(cells ...any) {
	for i, cell := range cells {
		text := cmp.Or(fmt.Sprint(cell), "-")
		if i < len(cells)-1 {
			t.text.WriteString(display.Name(text) + "\t") // a very long name would widen every row
		} else {
			t.text.WriteString(display.OneLine(text) + "\n")
		}
	}
}

func (t *tables) print(w io.Writer) error {
	out := bufio.NewWriter(w)
	aligned := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	_, err := t.text.WriteTo(aligned)
	return cmp.Or(err, aligned.Flush(), out.Flush())
}
