package goroutines

import (
	"path"
	"runtime"
	"slices"
	"strings"
)

// standardRoots are the first path elements of the standard packages. A module path need not contain
// a dot, so that cannot identify them.
var standardRoots = strings.Fields(`archive bufio bytes cmp compress container context crypto database debug embed
	encoding errors expvar flag fmt go hash html image index internal io iter log maps math mime net os panic path plugin
	reflect regexp runtime slices sort strconv strings structs sync syscall testing text time unicode unique unsafe
	uuid vendor weak`)

// IsStandard reports whether a function, given with its import path, is in the standard library.
func IsStandard(function string) bool {
	end := strings.IndexAny(function, "./(")
	if end < 0 {
		return false
	}
	host, _, nested := strings.Cut(function, "/")
	return slices.Contains(standardRoots, function[:end]) && !(nested && strings.Contains(host, "."))
}

// Prefixes of the function names of the Go clients.
const (
	FranzGo       = "github.com/twmb/franz-go/"
	KafkaGo       = "github.com/segmentio/kafka-go"
	Sarama        = "github.com/IBM/sarama."
	ShopifySarama = "github.com/Shopify/sarama."
)

func isKafkaClient(function string) bool {
	const confluent = "github.com/confluentinc/confluent-kafka-go"
	hasPrefix := func(prefix string) bool { return strings.HasPrefix(function, prefix) }
	return slices.ContainsFunc([]string{FranzGo, KafkaGo, Sarama, ShopifySarama, confluent}, hasPrefix)
}

// resultChannel names the channel to which a function of sarama sends results for the application.
// It returns "" for other functions.
func resultChannel(function string) string {
	switch strings.TrimPrefix(strings.TrimPrefix(function, Sarama), ShopifySarama) {
	case "(*asyncProducer).returnSuccesses":
		return "sarama's AsyncProducer.Successes()"
	case "(*asyncProducer).returnError", "(*asyncProducer).returnErrors":
		return "sarama's AsyncProducer.Errors()"
	case "(*partitionConsumer).sendError", "(*partitionConsumer).notifyError":
		return "sarama's PartitionConsumer.Errors()"
	}
	return ""
}

// StartedBy reports whether the calling goroutine is one of a library's own: its outermost function
// outside the standard library has the prefix.
func StartedBy(prefix string) bool {
	var stack [128]uintptr
	n := runtime.Callers(2, stack[:])
	if n == len(stack) {
		return false // the outermost frames are missing, and no client's goroutine is that deep
	}
	var outermost string
	for frames, more := runtime.CallersFrames(stack[:n]), true; more; {
		var f runtime.Frame
		f, more = frames.Next()
		if !IsStandard(f.Function) {
			outermost = f.Function
		}
	}
	return strings.HasPrefix(outermost, prefix)
}

const module = "github.com/fakekafka/fakekafka/"

// isLibrary reports whether a frame is in fakekafka, apart from its tests and examples.
func isLibrary(f runtime.Frame) bool {
	isUsage := strings.HasSuffix(f.File, "_test.go") || strings.HasPrefix(f.Function, module+"examples/")
	return strings.HasPrefix(f.Function, module) && !isUsage
}

// CalledByLibrary reports whether fakekafka itself has called the function that calls it.
func CalledByLibrary() bool {
	var pc [1]uintptr
	f, _ := runtime.CallersFrames(pc[:runtime.Callers(3, pc[:])]).Next()
	return isLibrary(f)
}

// isUsers reports whether a frame is in the user's code: neither in Go, nor in a downloaded or vendored
// module, nor in fakekafka.
func isUsers(f runtime.Frame) bool {
	if f.Function == "" || IsStandard(f.Function) {
		return false
	}
	if strings.HasPrefix(f.Function, module) {
		return !isLibrary(f)
	}
	// With -trimpath, a module that is replaced by a folder has a version too, usually a placeholder.
	isLocal := strings.Contains(f.File, "@v0.0.0/") || strings.Contains(f.File, "-00010101000000-000000000000/")
	_, version, _ := strings.Cut(f.File, "@v")
	isDownloaded := startsWithDigit(version) && !isLocal
	isGenerated := !strings.Contains(f.File, "/") // such as the stubs of cgo
	return !isDownloaded && !isGenerated && !strings.Contains(f.File, "/vendor/")
}

// shortName omits the directories and the major version of a function's import path.
func shortName(function string) string {
	dir, name := path.Split(function)
	pkg, rest, _ := strings.Cut(name, ".")
	if version, ok := strings.CutPrefix(pkg, "v"); ok && dir != "" && startsWithDigit(version) {
		return path.Base(dir) + "." + rest
	}
	return name
}

func startsWithDigit(s string) bool { return s != "" && '0' <= s[0] && s[0] <= '9' }
