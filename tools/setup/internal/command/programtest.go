package main

import (
	_ "embed"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"strconv"
	"strings"
	"text/template"
)

const (
	programTestFile   = "program_test.go"
	programTestPath   = testFolder + "/" + programTestFile
	maxListedPrograms = 10
)

//go:embed program_test.go.tmpl
var programTemplate string

// renderProgramTest returns the source of a program's test, as a file of this package.
func renderProgramTest(pkg string, p program) string {
	var text strings.Builder
	data := map[string]any{"Package": pkg, "Dir": p.dir(), "NeedsKafka3": p.needsKafka3}
	if err := template.Must(template.New("").Parse(programTemplate)).Execute(&text, data); err != nil {
		panic(err) // the template is a constant
	}
	return text.String()
}

// A programTest is the plan for programTestFile. The zero value writes and reports nothing.
type programTest struct {
	files    []file    // the test, or none
	programs []program // the first one has the test
	obstacle error     // why there is no test
}

// planProgramTest returns the test of the likeliest consumer, if it fits beside the user's tests.
func (p *project) planProgramTest(tests userTests) programTest {
	if tests.startProgram {
		return programTest{}
	}
	programs, err := p.programs()
	if err != nil {
		return programTest{obstacle: fmt.Errorf("it cannot list the imports of your programs: %w", err)}
	}
	if len(programs) == 0 {
		return programTest{}
	}
	text := renderProgramTest(tests.pkg, programs[0])
	if err := tests.checkFits(text); err != nil {
		return programTest{obstacle: err}
	}
	return programTest{files: []file{{programTestFile, text}}, programs: programs}
}

// addProgramTest writes the test to an existing test module, and reports whether that module then
// needs go mod tidy.
func (p *project) addProgramTest(out io.Writer) (needsTidy bool, err error) {
	plan := p.planProgramTest(readUserTests(p.testDir))
	if plan.files != nil && exists(filepath.Join(p.testDir, programTestFile)) {
		plan = programTest{obstacle: errors.New("you have a file with that name")}
	}
	if err := p.write(plan.files); err != nil {
		return false, err
	}
	plan.report(out)
	if plan.files == nil {
		return false, nil
	}
	_, err = goCommand(p.testDir, "mod", "tidy", "-diff", "-modfile=")
	return err != nil, nil
}

func (t programTest) report(out io.Writer) {
	if t.obstacle != nil {
		fmt.Fprintf(out, "Setup wrote no %s, because %v\n", programTestPath, t.obstacle)
	}
	if len(t.programs) == 0 {
		return
	}
	name := "./" + t.programs[0].folder
	if t.programs[0].folder == "." {
		name = "in this folder"
	}
	fmt.Fprintf(out, "Wrote %s for your program %s.\n", programTestPath, name)
	if len(t.programs) == 1 {
		return
	}
	var lines []string
	for _, p := range t.programs[:min(len(t.programs), maxListedPrograms)] {
		lines = append(lines, strconv.Quote(p.dir()))
	}
	if more := len(t.programs) - len(lines); more > 0 {
		lines = append(lines, fmt.Sprintf("and %d more", more))
	}
	heading := "%d programs use a Kafka client. To test another, set programDir in that file to its folder:"
	printList(out, fmt.Sprintf(heading, len(t.programs)), lines)
}
