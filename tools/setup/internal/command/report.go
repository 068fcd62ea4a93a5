package main

import (
	"fmt"
	"io"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

var vendorFlag = regexp.MustCompile(`-mod=vendor\b`)

// reportIgnored warns about the written files that git would omit from a commit.
func (p *project) reportIgnored(out io.Writer) {
	if len(p.written) == 0 {
		return
	}
	cmd := exec.Command("git", "check-ignore", "--")
	cmd.Dir = p.module.dir
	for _, f := range p.written {
		cmd.Args = append(cmd.Args, path.Join(testFolder, f.name))
	}
	// The command fails if no file is ignored, and also without git or a repository.
	if ignored, err := cmd.Output(); err == nil {
		printList(out, "Warning: git ignores files of the test module, so a clone would lack them. To commit them, run:",
			[]string{"git add -f " + strings.Join(strings.Fields(string(ignored)), " ")})
	}
}

func (p *project) printNextSteps(out io.Writer, needsTidy bool) {
	if p.needsWorkFile && filepath.IsAbs(os.Getenv("GOWORK")) {
		fmt.Fprintln(out, "Unset GOWORK for the tests, because it overrides kafkatest/go.work.")
	}
	fmt.Fprint(out, "Next, run:\n\n")
	if needsTidy {
		fmt.Fprintln(out, "\tgo -C kafkatest mod tidy")
	}
	test := "go -C kafkatest test"
	if vendorFlag.MatchString(p.goFlags) {
		// The test module is not vendored, because it would then test an old copy of the user's code.
		test += " -mod=readonly"
	}
	fmt.Fprintln(out, "\t"+test)

	recipe := strings.TrimPrefix(p.relative(filepath.Join(p.checkout, mainRecipe)), "../")
	if slices.ContainsFunc(p.written, func(f file) bool { return f.name == programTestFile }) {
		fmt.Fprintf(out, "\nThe tests in %s skip until you fill in the top of that file: the program's\n"+
			"group, its topics, and how it gets the broker's address. See %s.\n", programTestPath, recipe)
	} else {
		fmt.Fprintf(out, "\nTo test a consumer in package main, see %s.\n", recipe)
	}
	fmt.Fprintln(out, `"go test ./..." in your module skips kafkatest, so give it its own step in CI.`)
}

// printList prints nothing for an empty list.
func printList(out io.Writer, heading string, lines []string) {
	if len(lines) > 0 {
		fmt.Fprintf(out, "%s\n\t%s\n", heading, strings.Join(lines, "\n\t"))
	}
}
