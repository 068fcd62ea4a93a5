// Echo prints its arguments, with their variables expanded. Some words are commands.
package main

import (
	"fmt"
	"os"
	"strings"
	"time"
)

func main() {
	out := os.Stdout
	for _, arg := range os.Args[1:] {
		switch arg {
		case "":
			return
		case "stderr":
			out = os.Stderr
		case "flood":
			fmt.Fprint(out, strings.Repeat("x", 3<<20))
		case "wait":
			time.Sleep(time.Hour)
		case "fail":
			os.Exit(66) // like the race detector
		default:
			fmt.Fprint(out, os.ExpandEnv(arg))
		}
	}
}
