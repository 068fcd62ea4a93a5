// Typecheck reports the type errors in the named packages and their tests. It reads the source and
// compiles nothing, so it takes seconds for a GOOS or GOARCH for which go vet takes minutes.
package main

import (
	"log"
	"os"

	"golang.org/x/tools/go/packages"
)

func main() {
	pkgs, err := packages.Load(&packages.Config{Mode: packages.LoadAllSyntax, Tests: true}, os.Args[1:]...)
	if err != nil || len(pkgs) == 0 {
		log.Fatalf("typecheck: no packages: %v", err)
	}
	if packages.PrintErrors(pkgs) > 0 {
		os.Exit(1)
	}
}
