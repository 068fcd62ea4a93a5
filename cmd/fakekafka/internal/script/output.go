package script

import (
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"mvdan.cc/sh/v3/syntax"
)

// output returns the text of a command substitution. It knows the few programs with which scripts
// take lists apart and find their own directory.
func (r *reader) output(list []*syntax.Stmt) string {
	defer r.isolate()()
	if len(list) != 1 {
		r.statements(list)
		return Unknown
	}
	return r.outputOf(list[0], Unknown)
}

func (r *reader) outputOf(s *syntax.Stmt, input string) string {
	if !r.enter() {
		return Unknown
	}
	defer r.leave()
	switch c := s.Cmd.(type) {
	case *syntax.BinaryCmd:
		if isPipe(c) {
			return r.outputOf(c.Y, r.outputOf(c.X, input))
		} else if c.Op == syntax.AndStmt && programOf(c.X) == "cd" {
			r.statement(c.X)
			return r.outputOf(c.Y, input)
		}
	case *syntax.CallExpr:
		if name := programOf(s); slices.Contains([]string{"echo", "cat", "pwd", "dirname", "seq", "tr", "cut", "grep"}, name) {
			text := r.programOutput(name, r.fields(c.Args[1:]), input)
			r.expanded += len(text)
			return text
		}
	}
	r.statement(s)
	return Unknown
}

func isPipe(c *syntax.BinaryCmd) bool { return c.Op == syntax.Pipe || c.Op == syntax.PipeAll }

// pipeline gives the last command the output of the others.
func (r *reader) pipeline(c *syntax.BinaryCmd) outcome {
	defer r.isolate()()
	input := r.outputOf(c.X, Unknown)
	switch last := c.Y.Cmd.(type) {
	case *syntax.WhileClause:
		r.whileClause(last, input)
	case *syntax.CallExpr:
		if programOf(c.Y) != "grep" {
			r.call(last, input)
		} else if found := r.outputOf(c.Y, input); found != Unknown {
			return yes.negatedIf(found == "")
		}
	default:
		r.statement(c.Y)
	}
	return maybe
}

func (r *reader) contentOf(file string) string {
	text, err := r.container.ReadFile(r.absolute(file))
	if r.expanded += len(text); err != nil || len(text) > MaxBytes {
		return Unknown
	}
	return text
}

// maxPattern limits the length of a pattern for grep.
const maxPattern = 100

// grep knows the options -v, -q and -E, and the patterns that mean the same in Go.
func (r *reader) grep(args []string, input string) string {
	operands := withoutOptions(args)
	options := strings.Join(args[:len(args)-len(operands)], "")
	if len(operands) == 2 {
		input = r.contentOf(operands[1])
	}
	if len(operands) == 0 || len(operands) > 2 || len(operands[0]) > maxPattern || strings.Trim(options, "-vqE") != "" || strings.Contains(input, Unknown) {
		return Unknown
	}
	pattern, err := regexp.Compile(operands[0])
	if err != nil || strings.Contains(operands[0], "{") || !strings.Contains(options, "E") && strings.ContainsAny(operands[0], "|+?(") {
		return Unknown
	}
	var found strings.Builder
	for line := range strings.Lines(input) {
		if line = strings.TrimSuffix(line, "\n"); pattern.MatchString(line) != strings.Contains(options, "v") {
			found.WriteString(line + "\n")
		}
	}
	return found.String()
}

func programOf(s *syntax.Stmt) string {
	if c, ok := s.Cmd.(*syntax.CallExpr); ok && len(c.Args) > 0 {
		return c.Args[0].Lit()
	}
	return ""
}

func (r *reader) programOutput(name string, args []string, input string) string {
	joined, hasInput := strings.Join(args, " "), !strings.Contains(input, Unknown)
	switch {
	case strings.Contains(joined, Unknown):
	case name == "echo" && !strings.HasPrefix(joined, "-") && !strings.Contains(joined, `\`):
		return joined
	case name == "pwd":
		return r.values["PWD"].Str
	case name == "dirname" && len(args) == 1:
		return path.Dir(args[0])
	case name == "cat" && len(args) == 1:
		return r.contentOf(args[0])
	case name == "grep":
		return r.grep(args, input)
	case name == "seq":
		return seq(args)
	case name == "tr" && hasInput && len(args) == 2 && len(args[0]) == 1:
		if with := strings.Replace(args[1], `\n`, "\n", 1); len(with) == 1 {
			return strings.ReplaceAll(input, args[0], with)
		}
	case name == "cut" && hasInput && !strings.Contains(input, "\n"):
		return cut(strings.Join(args, ""), input)
	}
	return Unknown
}

// cut applies options of the form -dX-fN to one line.
func cut(options, line string) string {
	rest, ok := strings.CutPrefix(options, "-d")
	if !ok || rest == "" {
		return Unknown
	}
	number, ok := strings.CutPrefix(rest[1:], "-f")
	n, err := strconv.Atoi(number)
	switch fields := strings.Split(line, rest[:1]); {
	case !ok || err != nil || n < 1:
		return Unknown
	case len(fields) == 1:
		return line
	case n > len(fields):
		return ""
	default:
		return fields[n-1]
	}
}
