//go:build faketime && linux && !nonlinux

package faketime

import (
	"flag"
	"fmt"
	"os"
	"regexp"
	"runtime/debug"
	"strconv"
	"syscall"
	"testing"
	"time"

	"github.com/fakekafka/fakekafka/internal/run/faketime/watchdog"
)

// adaptTestFlags makes the flags of go test mean what they mean without the tag.
func adaptTestFlags() {
	if !testing.Testing() {
		return
	}
	testing.Init()
	setDefault("parallel", strconv.Itoa(watchdog.Processors))
	setDefault("cpu", "1") // package testing then undoes what an init function or TestMain has set
	rewrite("cpu", func(list string) string { return regexp.MustCompile(`[1-9]\d*`).ReplaceAllString(list, "1") })
	rewrite("timeout", func(value string) string {
		length, err := time.ParseDuration(value)
		if err != nil {
			return value // package flag reports it
		}
		startTimeout(length)
		return "0"
	})
	rewrite("shuffle", func(value string) string {
		if value == "on" { // the seed would be the virtual time, which is the same in every run
			return strconv.FormatInt(RealNow().UnixNano(), 10)
		}
		return value
	})
	reject("bench", "computing takes no virtual time")
	reject("fuzz", "fuzzing stops the virtual clock")
	reject("cpuprofile", "the profiler stops the virtual clock")
}

func setDefault(name, value string) {
	_ = flag.Lookup("test." + name).Value.Set(value) // the value is valid
}

// rewrite passes each value of a flag through change.
func rewrite(name string, change func(string) string) {
	f := flag.Lookup("test." + name)
	f.Value = rewritten{f.Value.(flag.Getter), change}
}

func reject(name, reason string) {
	rewrite(name, func(value string) string {
		if value != "" { // an error would be followed by the usage of all flags
			fmt.Fprintf(os.Stderr, "fakekafka: the build tag faketime does not work with -%s, because %s; remove one of them\n", name, reason)
			syscall.Exit(2) // with -cover, os.Exit would add a warning
		}
		return value
	})
}

type rewritten struct {
	flag.Getter
	change func(string) string
}

func (r rewritten) Set(value string) error { return r.Getter.Set(r.change(value)) }

func (r rewritten) String() string {
	if r.Getter == nil { // package flag prints the zero value to recognize a default
		return ""
	}
	return r.Getter.String()
}

// Tags returns the value of -tags with which the program was built.
func Tags() string {
	if info, ok := debug.ReadBuildInfo(); ok {
		for _, setting := range info.Settings {
			if setting.Key == "-tags" {
				return setting.Value
			}
		}
	}
	return "faketime"
}
