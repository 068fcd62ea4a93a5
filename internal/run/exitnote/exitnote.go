// Package exitnote prints a note if the program ends abruptly, as it does after a panic on any
// goroutine. The output of a test is lost then, unless go test runs with -v.
package exitnote

import (
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"
)

// script prints the last line of its input when that input ends, unless the line is empty.
const script = `while IFS= read -r line; do last=$line; done; [ -z "$last" ] || printf '%s\n' "$last"`

// A Note is a line that a shell holds for the program. On a system without a shell, such as Windows,
// each line is printed at once.
type Note struct {
	w     io.Writer
	input io.Closer // nil without a shell
	shell *exec.Cmd
}

// Start returns an empty note for a file, such as os.Stderr.
func Start(output *os.File) *Note {
	shell := exec.Command("/bin/sh", "-c", script)
	shell.Env, shell.Stdout = []string{}, output
	input, err := shell.StdinPipe()
	if err != nil || shell.Start() != nil {
		return &Note{w: output}
	}
	return &Note{w: input, input: input, shell: shell}
}

// Set replaces the text of the note.
func (n *Note) Set(line string) { fmt.Fprintln(n.w, strings.ReplaceAll(line, "\n", " ")) }

// Discard ends the note without printing it.
func (n *Note) Discard() {
	if n.shell != nil {
		n.Set("")
		_ = n.input.Close()
		_ = n.shell.Wait()
	}
}
