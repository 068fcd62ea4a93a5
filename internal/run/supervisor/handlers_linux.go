package supervisor

import (
	"os"
	"slices"
	"strconv"
	"strings"
	"syscall"
)

// harmlessSignals do not end a process by default.
var harmlessSignals = []syscall.Signal{
	syscall.SIGCHLD, syscall.SIGCONT, syscall.SIGURG, syscall.SIGWINCH,
	syscall.SIGSTOP, syscall.SIGTSTP, syscall.SIGTTIN, syscall.SIGTTOU,
}

// othersEndedBy names the processes besides the child that a signal is about to end, because they have no
// handler. Only a parent learns an exit status, so it misses a process whose handler raises the signal
// again, as that of Go's runtime does.
func (g *group) othersEndedBy(signal os.Signal) (names []string) {
	number := signal.(syscall.Signal)
	if slices.Contains(harmlessSignals, number) {
		return nil
	}
	for _, pid := range processIDs() {
		if pid == g.id || g.stateOf(pid) != live {
			continue
		}
		if name, dies := diesOf(pid, number); dies && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}

// diesOf returns the name of a process, and reports whether it neither catches, ignores nor blocks a signal.
func diesOf(pid int, signal syscall.Signal) (name string, dies bool) {
	status, err := os.ReadFile("/proc/" + strconv.Itoa(pid) + "/status")
	dies = err == nil
	for line := range strings.Lines(string(status)) {
		key, value, _ := strings.Cut(strings.TrimSpace(line), ":\t")
		switch key {
		case "Name":
			name = value
		case "SigCgt", "SigIgn", "SigBlk": // see proc_pid_status(5)
			mask, err := strconv.ParseUint(value, 16, 64)
			dies = dies && err == nil && mask&(1<<(signal-1)) == 0
		}
	}
	return name, dies
}
