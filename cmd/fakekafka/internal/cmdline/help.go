package cmdline

import (
	"cmp"
	"flag"
	"fmt"
	"io"
	"strings"
)

const helpIndent, helpWidth = 28, 80

// PrintSections prints the flags that are not omitted. An entry in usage replaces a description.
func PrintSections(w io.Writer, sections []Section, usage, omitted map[string]string) {
	for _, s := range sections {
		heading := "\n" + s.title + ":\n"
		s.VisitAll(func(f *flag.Flag) {
			if omitted[f.Name] != "" {
				return
			}
			f.Usage = cmp.Or(usage[f.Name], f.Usage)
			fmt.Fprint(w, heading)
			heading = ""
			PrintFlag(w, f)
		})
	}
}

// PrintFlag prints the help of one flag.
func PrintFlag(w io.Writer, f *flag.Flag) {
	arg, usage := flag.UnquoteUsage(f)
	if f.DefValue != "" && f.DefValue != "false" {
		usage += " (default " + f.DefValue + ")"
	}
	line := fmt.Sprintf("%-*s", helpIndent, "  -"+f.Name+" "+strings.ToUpper(arg))
	for i, word := range strings.Fields(usage) {
		if len(line) > helpIndent && (i == 0 || len(line)+1+len(word) > helpWidth) {
			fmt.Fprintln(w, line)
			line = strings.Repeat(" ", helpIndent)
		}
		line += " " + word
	}
	fmt.Fprintln(w, line)
}
