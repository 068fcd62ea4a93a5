// Package goroutines finds where the goroutines of one function call are in the user's code. It marks
// them with a profiler label, which each new goroutine inherits from the one that starts it.
//
// Go cannot kill a goroutine, so a crashed function is ended through its dials. Process.DialContext
// gives the goroutines of franz-go and kafka-go an error that they do not retry. This package
// recognizes them by their stack. It also reads a goroutine's profiler labels from the runtime,
// which is the project's only use of go:linkname.
package goroutines

import (
	"cmp"
	"fmt"
	"path"
	"runtime"
	"strings"

	"github.com/fakekafka/fakekafka/internal/collections/sorted"
)

// Place is the innermost frame of the user's code in one or more goroutines, or a channel on which a
// client library waits for the user's code.
type Place struct {
	Site     string // FILE:LINE, without the directory
	Function string
	Call     string // what it has called, such as "time.Sleep" or "a channel send"; "" if it is running
	Unread   string // such a channel; Site, Function and Call are then empty
	Count    int
}

// Places returns the places of each label, starting with those at which a healthy program rarely stays.
// It takes a profile of all goroutines, which briefly stops the program.
func Places() map[Label][]Place {
	all := map[Label][]Place{}
	for label, groups := range profile() {
		for _, g := range groups {
			all[label] = addGroup(all[label], g)
		}
	}
	for _, places := range all {
		sorted.Func(places, func(a, b Place) int {
			return cmp.Or(a.rank()-b.rank(), strings.Compare(a.Site, b.Site), strings.Compare(a.Call, b.Call), strings.Compare(a.Unread, b.Unread))
		})
	}
	return all
}

// addGroup adds goroutines, unless they have no Place.
func addGroup(places []Place, g group) []Place {
	p, ok := placeOf(g.stack)
	if !ok {
		return places
	}
	p.Count = g.count
	for i, other := range places {
		if other.Site == p.Site && other.Function == p.Function && other.Call == p.Call && other.Unread == p.Unread {
			places[i].Count += p.Count
			return places
		}
	}
	return append(places, p)
}

func placeOf(stack []uintptr) (p Place, ok bool) {
	frames, callee := runtime.CallersFrames(stack), ""
	for {
		f, more := frames.Next()
		if isUsers(f) {
			return Place{Site: fmt.Sprintf("%s:%d", path.Base(f.File), f.Line), Function: shortName(f.Function), Call: callName(callee)}, true
		}
		if channel := resultChannel(f.Function); channel != "" && callName(callee) == send {
			return Place{Unread: channel}, true
		}
		if !more {
			return p, false
		}
		callee = f.Function
	}
}

const (
	send      = "a channel send"
	receive   = "a channel receive"
	selecting = "a select"
)

// callName names the runtime's functions by the statements that call them.
func callName(function string) string {
	switch function {
	case "runtime.chansend1":
		return send
	case "runtime.chanrecv1", "runtime.chanrecv2":
		return receive
	case "runtime.selectgo", "runtime.block":
		return selecting
	}
	if strings.HasPrefix(function, "runtime.") {
		return ""
	}
	return shortName(function)
}

func (p Place) rank() int {
	switch {
	case p.Unread != "":
		return -1
	case p.Call == send || strings.HasSuffix(p.Call, "Lock"):
		return 0
	case p.Call == receive || p.Call == selecting:
		return 2
	case strings.HasSuffix(p.Call, "Group).Wait"): // it waits for the other goroutines
		return 3
	}
	return 1
}
