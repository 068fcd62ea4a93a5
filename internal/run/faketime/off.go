//go:build !faketime || !linux || nonlinux

package faketime

import (
	"net"
	"time"
)

// Enabled reports whether the program runs on the clock of the build tag.
const Enabled = false

// The files for the tag document these functions.

func Latency()                                                {}
func NoteTransfer(int)                                        {}
func Pace(time.Duration, func()) func()                       { return func() {} }
func PaceCalls(func()) func()                                 { return func() {} }
func IsOutside(net.Addr) bool                                 { return false }
func NewMark() Mark                                           { return 0 }
func (Mark) Unpaced() string                                  { return "" }
func (Mark) RealTimers() string                               { return "" }
func TimeLeft() (time.Duration, bool)                         { return 0, false }
func AfterReal(d time.Duration, fn func()) (stop func() bool) { return time.AfterFunc(d, fn).Stop }
func Tags() string                                            { return "" }
func IgnoreDescriptor(int) func()                             { return func() {} }
func NoteConnection()                                         {}
