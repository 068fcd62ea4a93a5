// Typecheck reports the type errors in the named packages and their tests. It reads the source and
// compiles nothing, so it takes seconds for a GOOS or GOARCH for which go vet takes minutes.
package main

import (
	"log"
	"os"
	"runtime/debug"

	"golang.org/x/tools/go/packages"
)

func main() {
	debug.SetGCPercent(400) // most of what it allocates stays in use
	const mode = packages.NeedName | packages.NeedImports | packages.NeedDeps | packages.NeedTypes | packages.NeedTypesSizes
	pkgs, err := packages.Load(&packages.Config{Mode: mode, Tests: true}, os.Args[1:]...)
	if err != nil || len(pkgs) == 0 {
		log.Fatalf("typecheck: no packages: %v", err)
	}
	if packages.PrintErrors(pkgs) > 0 {
		os.Exit(1)
	}
}
