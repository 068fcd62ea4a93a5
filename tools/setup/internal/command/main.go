// Command does the work of tools/setup/main.go, which builds it and runs it in the user's module.
// Its argument is the folder of the checkout.
//
// It may use the checkout's release of Go. It imports only the standard library, so that its build
// downloads no module.
package main

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
)

const (
	rootModule = "github.com/fakekafka/fakekafka"
	testFolder = "kafkatest"
	mainRecipe = "docs/package-main.md"
)

func main() {
	if len(os.Args) != 2 {
		fmt.Fprintln(os.Stderr, "setup creates the test module kafkatest. It takes no arguments; run it beside your go.mod.")
		os.Exit(2)
	}
	dir, err := os.Getwd()
	if err == nil {
		err = run(dir, os.Args[1], os.Stdout)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "setup:", err)
		os.Exit(1)
	}
}

// run creates or updates the test module of the module in dir.
func run(dir, checkout string, out io.Writer) error {
	p, err := loadProject(dir, checkout)
	if err != nil {
		return err
	}
	needsTidy := false
	if exists(filepath.Join(p.testDir, "go.mod")) {
		needsTidy, err = p.update(out)
	} else {
		err = p.create(out)
	}
	if err != nil {
		return err
	}

	p.reportIgnored(out)
	p.printNextSteps(out, needsTidy)
	return nil
}
