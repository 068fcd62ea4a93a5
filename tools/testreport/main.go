// Command testreport reads the output of go test -json and prints what a
// person wants to see of it: one line a package, the output of what failed,
// every skip by name with its reason, and the ten slowest tests.
//
//	go test -json ./... | testreport [-counts FILE] [-allow RE]
//
// It ends with exit status 1 if a test or a build failed, if a test was
// skipped (the machine it runs on is to have every toolchain), or if nothing
// ran. A skip whose reason matches -allow is no failure, and is only counted under
// that reason. -counts appends a line "PASSED FAILED" to a file.
package main

import (
	"bufio"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
)

type event struct {
	Action     string
	Package    string
	ImportPath string
	Test       string
	Output     string
	// FailedBuild names the build whose failure was reported already.
	FailedBuild string
	Elapsed     float64
}

type report struct {
	passed, failed, skipped int

	allow   *regexp.Regexp // reasons for which a test may skip; nil: none
	allowed map[string]int // allowed skips by reason
	w       io.Writer
	output  map[string][]string // by package and test, until its end
	inside  map[string]int      // failed tests of a package
	started map[string]int      // tests of a package that ended
	ended   []event             // the last event of each test and subtest
}

func newReport(w io.Writer) *report {
	return &report{w: w, allowed: map[string]int{}, output: map[string][]string{}, inside: map[string]int{}, started: map[string]int{}}
}

func main() {
	counts := flag.String("counts", "", "append the numbers passed and failed to this file")
	allow := flag.String("allow", "", "reasons for which a test may skip, as a regular expression")
	flag.Parse()
	r := newReport(os.Stdout)
	if *allow != "" {
		r.allow = regexp.MustCompile(*allow)
	}
	exitOn(r.read(os.Stdin))
	r.printSlowest()
	fmt.Printf("%d passed, %d failed, %d skipped\n", r.passed, r.failed, r.skipped)
	if *counts != "" {
		f, err := os.OpenFile(*counts, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o644)
		if err == nil {
			_, err = fmt.Fprintln(f, r.passed, r.failed+r.skipped)
			f.Close()
		}
		exitOn(err)
	}
	if !r.ok() {
		os.Exit(1)
	}
}

func exitOn(err error) {
	if err != nil {
		fmt.Fprintln(os.Stderr, "testreport:", err)
		os.Exit(2)
	}
}

func (r *report) ok() bool { return r.failed+r.skipped == 0 && r.passed > 0 }

func (r *report) read(in io.Reader) error {
	lines := bufio.NewReader(in)
	for {
		line, err := lines.ReadBytes('\n')
		if len(line) > 0 {
			var ev event
			if json.Unmarshal(line, &ev) == nil && ev.Action != "" {
				r.add(ev)
			} else { // what go itself says, such as a package that is not there
				r.w.Write(line)
			}
		}
		if err == io.EOF {
			for _, reason := range slices.Sorted(maps.Keys(r.allowed)) {
				fmt.Fprintf(r.w, "allowed skips: %d, %s\n", r.allowed[reason], reason)
			}
			return nil
		}
		if err != nil {
			return err
		}
	}
}

func (r *report) add(ev event) {
	key := ev.Package + " " + ev.Test
	switch ev.Action {
	case "build-output":
		io.WriteString(r.w, ev.Output)
	case "build-fail":
		r.failed++
		fmt.Fprintf(r.w, "FAIL %s does not build\n", ev.ImportPath)
	case "output":
		r.output[key] = append(r.output[key], ev.Output)
	case "pass", "fail", "skip":
		if ev.Test == "" {
			r.endPackage(ev, key)
		} else {
			r.endTest(ev, key)
		}
		delete(r.output, key)
	}
}

func (r *report) endTest(ev event, key string) {
	r.started[ev.Package]++
	r.ended = append(r.ended, ev)
	switch ev.Action {
	case "pass":
		r.passed++
		return
	case "fail":
		r.failed++
		r.inside[ev.Package]++
	case "skip":
		if reason, ok := r.allowedReason(r.output[key]); ok {
			r.allowed[reason]++
			return
		}
		r.skipped++
	}
	fmt.Fprintf(r.w, "%s %s %s (%.2fs)\n%s", strings.ToUpper(ev.Action), ev.Package, ev.Test, ev.Elapsed, indent(r.output[key]))
}

// logPrefix matches the indentation and the position that package testing puts before a message.
var logPrefix = regexp.MustCompile(`^\s*(\S+\.go:\d+: )?`)

// allowedReason returns the last line of a skipped test's messages that matches r.allow.
func (r *report) allowedReason(output []string) (reason string, ok bool) {
	for _, line := range slices.Backward(output) {
		line = strings.TrimSpace(logPrefix.ReplaceAllString(line, ""))
		namesTheTest := strings.HasPrefix(line, "=== ") || strings.HasPrefix(line, "--- ")
		if r.allow != nil && !namesTheTest && r.allow.MatchString(line) {
			return line, true
		}
	}
	return "", false
}

// printUnfinished prints the output of the tests that never ended. After a time limit or a crash, it
// has the goroutines' stacks.
func (r *report) printUnfinished(pkg string) {
	for _, key := range slices.Sorted(maps.Keys(r.output)) {
		test, ok := strings.CutPrefix(key, pkg+" ")
		if text := indent(r.output[key]); ok && test != "" && text != "" {
			fmt.Fprintf(r.w, "UNFINISHED %s\n%s", key, text)
		}
	}
}

func (r *report) endPackage(ev event, key string) {
	if ev.Action == "fail" {
		r.printUnfinished(ev.Package)
	}
	switch {
	case ev.Action == "skip": // no test files
		return
	case ev.FailedBuild != "":
		return
	case ev.Action == "fail" && r.inside[ev.Package] == 0:
		// Outside of any test: a panic, a time limit, TestMain.
		r.failed++
		io.WriteString(r.w, indent(r.output[key]))
	}
	fmt.Fprintf(r.w, "%-4s %s %d tests %.1fs\n", ev.Action, ev.Package, r.started[ev.Package], ev.Elapsed)
}

func indent(lines []string) string {
	var b strings.Builder
	for _, l := range lines {
		if !strings.HasPrefix(l, "=== ") {
			b.WriteString("    " + l)
		}
	}
	return b.String()
}
