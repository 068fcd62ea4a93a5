package supervisor

import (
	"bytes"
	"os"
	"slices"
	"strconv"
	"strings"
	"syscall"
)

// dieWithParent covers the child until the watchdog knows it, and on a system without a shell.
func dieWithParent(attr *syscall.SysProcAttr) { attr.Pdeathsig = syscall.SIGKILL }

// onlyZombies reports whether all processes of the group have exited, although some have not been
// reaped. The first process of a container often never reaps the orphans that it inherits.
func (g *group) onlyZombies() bool {
	if g.member != 0 && g.stateOf(g.member) == live {
		return false
	}
	// A member can fork and exit during a pass, so repeat until a pass finds no new process.
	const maxPasses = 10
	seen, zombies := map[int]bool{}, false
	for range maxPasses {
		known := len(seen)
		for _, pid := range processIDs() {
			if seen[pid] {
				continue
			}
			seen[pid] = true
			switch g.stateOf(pid) {
			case live:
				g.member = pid
				return false
			case zombie:
				zombies = true
			}
		}
		if len(seen) == known {
			return zombies
		}
	}
	return false
}

// hasOthers reports whether the group has a live process besides the child.
func (g *group) hasOthers() bool {
	return slices.ContainsFunc(processIDs(), func(pid int) bool { return pid != g.id && g.stateOf(pid) == live })
}

func processIDs() (pids []int) {
	entries, _ := os.ReadDir("/proc") // without it, zombies count as running
	for _, e := range entries {
		if pid, err := strconv.Atoi(e.Name()); err == nil {
			pids = append(pids, pid)
		}
	}
	return pids
}

type memberState int

const (
	absent memberState = iota
	live
	zombie
)

func (g *group) stateOf(pid int) memberState {
	if id, err := syscall.Getpgid(pid); err != nil || id != g.id {
		return absent
	}
	stat, _ := os.ReadFile("/proc/" + strconv.Itoa(pid) + "/stat")
	// These are the fields 3 and 20 of proc_pid_stat(5). Field 2 is a name in parentheses.
	const state, threads = 0, 17
	switch fields := strings.Fields(string(stat[bytes.LastIndexByte(stat, ')')+1:])); {
	case len(fields) <= threads:
		return absent
	case fields[state] == "Z" && fields[threads] == "1": // other threads can outlive the first
		return zombie
	}
	return live
}
