// Package script finds the programs that a container's command would start, with their arguments.
// It parses shell code and starts nothing.
//
// It follows variables, functions, for loops and the scripts that it can read. What only a program
// could tell, such as its output, becomes [Unknown]. Where that decides a condition, it follows
// every branch.
package script

import (
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/expand"
	"mvdan.cc/sh/v3/syntax"
)

// Unknown stands for text that is only known when the script runs.
const Unknown = "\uE000"

// Redirect is the Name of a Call that stands for a command's output to the file in Args.
const Redirect = ">"

const (
	// MaxBytes limits the size of one script.
	MaxBytes    = 256 << 10
	maxSteps    = 50_000
	maxDepth    = 64
	maxBrackets = 256 // that are open at once; the parser is slow beyond that
)

// Call is one start of a program.
type Call struct {
	Name string   // the program's base name without ".sh"
	Path string   // as the command has it
	Args []string // may contain Unknown
	// IsScript is set for a shell script that could not be read, including one from a pipe.
	IsScript bool
	// Environ returns the program's variables as NAME=VALUE. It is valid only during the callback.
	Environ func() []string
}

// Container is the place where commands would run.
type Container struct {
	Environ  []string
	Dir      string // the working directory; "/" if empty
	ReadFile func(path string) (string, error)
	Budget   *Budget // shared with other containers; may be nil
}

// Read calls visit for each program that the command would start. After an error, the calls so far
// are still valid.
func (c Container) Read(command []string, visit func(Call)) (err error) {
	if err := c.Budget.Err(); err != nil {
		return err
	}
	r := &reader{container: c, visit: visit, functions: map[string]*syntax.Stmt{}}
	defer c.Budget.spend(r)
	r.load(c.Environ)
	r.put("PWD", text(path.Join("/", c.Dir)))
	defer func() {
		if p := recover(); p != nil { // package expand panics on some syntax that it does not support
			err = fmt.Errorf("it has unsupported shell syntax (%v)", p)
		}
	}()
	r.start(command)
	return r.err
}

// reader is the state of one call of Read.
type reader struct {
	variables
	container Container
	visit     func(Call)
	functions map[string]*syntax.Stmt

	steps, depth int
	jump         string                     // "exit", "return", "break" or "continue" while statements are skipped
	locals       map[string]expand.Variable // the values that the current function's locals hide
	input        string                     // of the current command; may be Unknown
	err          error
}

// enter reports whether the limits allow one more nested step. If so, the caller must call leave.
func (r *reader) enter() bool {
	switch r.steps++; {
	case r.err != nil:
	case r.steps > maxSteps:
		r.err = fmt.Errorf("it takes more than %d steps to read, which is the limit", maxSteps)
	case r.depth >= maxDepth:
		r.err = fmt.Errorf("its statements, functions and scripts are nested more than %d deep, which is the limit", maxDepth)
	case r.expanded > maxExpandedBytes:
		r.err = fmt.Errorf("its scripts and variables expand to more than %d MiB, which is the limit", maxExpandedBytes>>20)
	}
	if r.err != nil {
		return false
	}
	r.depth++
	return true
}

func (r *reader) leave() { r.depth-- }

// start follows a program. It looks through the programs that only start another one.
func (r *reader) start(args []string) {
	if len(args) == 0 || !r.enter() {
		return
	}
	defer r.leave()
	name := programName(args[0])
	switch name {
	case "sh", "bash", "dash", "ash", "zsh":
		r.shell(args[1:])
	case "exec", "command", "nohup", "sudo", "tini", "dumb-init", "time":
		r.start(withoutOptions(args[1:], "-u", "-g"))
	case "timeout", "gosu", "su-exec": // the first operand is a duration or a user
		if rest := withoutOptions(args[1:], "-s", "-k"); len(rest) > 0 {
			r.start(rest[1:])
		}
	case "su":
		if i := slices.Index(args, "-c"); i >= 0 {
			r.shell(args[i:])
		}
	case "env":
		r.env(withoutOptions(args[1:]))
	case "xargs":
		r.xargs(args[1:])
	case "wait-for-it", "wait-for":
		if i := slices.Index(args, "--"); i >= 0 {
			r.start(args[i+1:])
		}
	default:
		if text, err := r.findFile(args[0]); err == nil && isShellScript(text) {
			r.child(text, args)
		} else {
			r.report(args, strings.HasSuffix(args[0], ".sh"))
		}
	}
}

func programName(file string) string { return strings.TrimSuffix(path.Base(file), ".sh") }

func (r *reader) report(args []string, isScript bool) {
	r.visit(Call{Name: programName(args[0]), Path: args[0], Args: args[1:], IsScript: isScript, Environ: r.environ})
}

func withoutOptions(args []string, withValue ...string) []string {
	for len(args) > 0 && strings.HasPrefix(args[0], "-") {
		if slices.Contains(withValue, args[0]) && len(args) > 1 {
			args = args[1:]
		}
		args = args[1:]
	}
	return args
}

func (r *reader) absolute(file string) string {
	if path.IsAbs(file) {
		return path.Clean(file)
	}
	return path.Join(r.values["PWD"].Str, file)
}

// findFile reads a script. For a name without a directory, it also searches the usual PATH.
func (r *reader) findFile(name string) (string, error) {
	text, err := r.container.ReadFile(r.absolute(name))
	for _, dir := range []string{"/usr/local/bin", "/usr/bin", "/bin"} {
		if err != nil && !strings.Contains(name, "/") {
			text, err = r.container.ReadFile(path.Join(dir, name))
		}
	}
	return text, err
}

func isShellScript(text string) bool {
	first, _, _ := strings.Cut(text, "\n")
	return !strings.Contains(text, "\x00") && (!strings.HasPrefix(first, "#!") || strings.Contains(first, "sh"))
}

func (r *reader) env(args []string) {
	defer r.restore(r.save())
	for ; len(args) > 0 && strings.Contains(args[0], "="); args = args[1:] {
		r.load(args[:1])
	}
	r.start(args)
}

// xargs follows the program, whose arguments come from standard input.
func (r *reader) xargs(args []string) {
	placeholder := ""
	for ; len(args) > 0 && strings.HasPrefix(args[0], "-"); args = args[1:] {
		option := args[0]
		if len(option) == 2 && strings.Contains("IndPL", option[1:]) && len(args) > 1 {
			args = args[1:]
			option += args[0]
		}
		if text, ok := strings.CutPrefix(option, "-I"); ok {
			placeholder = text
		}
	}
	args = slices.Clone(args)
	if placeholder == "" {
		r.start(append(args, Unknown))
		return
	}
	for i := range args {
		args[i] = strings.ReplaceAll(args[i], placeholder, Unknown)
	}
	r.start(args)
}

// shell follows the arguments of sh or bash.
func (r *reader) shell(args []string) {
	inline := false
	for len(args) > 0 && strings.HasPrefix(args[0], "-") {
		option := args[0]
		args = args[1:]
		if !strings.HasPrefix(option, "--") {
			inline = inline || strings.Contains(option, "c")
			if strings.HasSuffix(option, "o") && len(args) > 0 {
				args = args[1:]
			}
		}
	}
	if len(args) == 0 && r.input == Unknown {
		r.report([]string{Unknown}, true)
	} else if len(args) == 0 {
		r.child(r.input, nil)
	} else if inline {
		r.child(args[0], args[1:])
	} else if text, err := r.findFile(args[0]); err == nil {
		r.child(text, args)
	} else {
		r.report(args, true)
	}
}

// child reads a script that runs in its own shell. args starts with $0.
func (r *reader) child(text string, args []string) {
	defer r.isolate()()
	r.params, r.input = args, ""
	r.source(text)
}

// source reads a script that runs in the current shell.
func (r *reader) source(text string) {
	if r.expanded += len(text); len(text) > MaxBytes {
		r.err = fmt.Errorf("a script is larger than %d KiB", MaxBytes>>10)
		return
	}
	if openBrackets(text) > maxBrackets {
		r.err = fmt.Errorf("its brackets are nested more than %d deep, which is the limit", maxBrackets)
		return
	}
	text = bareKeys.ReplaceAllString(text, `["$1"]=`)
	file, err := syntax.NewParser().Parse(strings.NewReader(text), "")
	if err != nil {
		r.err = fmt.Errorf("it is not valid shell code: %w", err)
		return
	}
	r.statements(file.Stmts)
}

// bareKeys finds keys of associative arrays that the parser would take for arithmetic.
var bareKeys = regexp.MustCompile(`\[([A-Za-z]\w*[.-][\w.-]*)\]=`)

func openBrackets(text string) (most int) {
	open := 0
	for _, c := range text {
		switch c {
		case '(', '{':
			open++
		case ')', '}':
			open = max(open-1, 0)
		}
		most = max(most, open)
	}
	return most
}
