//go:build faketime && linux && !nonlinux

package watchdog

import (
	"runtime"
	"strconv"
	"syscall"
	"unsafe"
)

// A process is the test, as the watchdog sees it.
type process struct {
	pid        int
	codeOffset uintptr // from the watchdog's code to the test's; not 0 in a position-independent binary
}

func (p process) path(name string) string { return "/proc/" + strconv.Itoa(p.pid) + "/" + name }

func (p process) isSuspendedOrDebugged() bool {
	status := readHead(p.path("status"))
	isDebugged := contains(status, "TracerPid:") && !contains(status, "TracerPid:\t0\n")
	return isDebugged || contains(status, "State:\tT")
}

// stacks stops all threads briefly, and returns their stacks. The test cannot do that itself, because
// the runtime neither preempts a goroutine nor polls the network while the clock stands still.
//
// The result is nil if the system forbids ptrace, and on processors other than amd64 and arm64.
func (p process) stacks() (stacks []stack) {
	if runtime.GOARCH != "amd64" && runtime.GOARCH != "arm64" {
		return nil
	}
	for _, thread := range Numbers(p.path("task")) {
		resume, ok := stopThread(thread)
		if !ok {
			return nil
		}
		defer resume()
		stacks = append(stacks, p.stackOf(thread))
	}
	return stacks
}

// stopThread relies on the runtime running all init functions on one thread, as ptrace requires.
func stopThread(thread int) (resume func(), ok bool) {
	const seize, interrupt = 0x4206, 0x4207
	if !ptrace(seize, thread, 0) {
		return nil, false
	}
	ptrace(interrupt, thread, 0) // if the thread has ended, Wait4 reports that
	var status syscall.WaitStatus
	if _, err := syscall.Wait4(thread, &status, syscall.WALL, nil); err != nil || !status.Stopped() {
		return nil, false
	}
	var pending syscall.Signal
	if event := status >> 16; event == 0 { // a signal has stopped it first, and must still be delivered
		pending = status.StopSignal()
	}
	return func() { ptrace(syscall.PTRACE_DETACH, thread, uintptr(pending)) }, true
}

func ptrace(request uintptr, thread int, data uintptr) (ok bool) {
	_, _, errno := syscall.RawSyscall6(syscall.SYS_PTRACE, request, uintptr(thread), 0, data, 0, 0)
	return errno == 0
}

// stackOf follows the frame pointers of a stopped thread.
func (p process) stackOf(thread int) stack {
	const maxDepth = 100
	var regs syscall.PtraceRegs
	if syscall.PtraceGetRegs(thread, &regs) != nil {
		return nil
	}
	framePointer := 4 // the index of RBP
	if runtime.GOARCH == "arm64" {
		framePointer = 29
	}
	var frame struct{ caller, returnAddress uintptr }
	frame.caller = unsafe.Slice((*uintptr)(unsafe.Pointer(&regs)), framePointer+1)[framePointer]
	addresses := []uintptr{uintptr(regs.PC()) + 1 - p.codeOffset} // like a return address, it follows its instruction
	for frame.caller != 0 && len(addresses) < maxDepth {
		if _, err := syscall.PtracePeekData(thread, frame.caller, memoryOf(&frame)); err != nil {
			break
		}
		addresses = append(addresses, frame.returnAddress-p.codeOffset)
	}
	return framesAt(addresses)
}
