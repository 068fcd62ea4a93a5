//go:build faketime && linux && !nonlinux

package watchdog

import (
	"runtime"
	"slices"
	"syscall"
)

// This file reads the watchdog's own code, which equals the test's.

// codeAddress returns the address of a fixed instruction.
//
//go:noinline
func codeAddress() uintptr {
	pc, _, _, _ := runtime.Caller(0)
	return pc
}

func framesAt(returnAddresses []uintptr) (all []runtime.Frame) {
	for frames, more := runtime.CallersFrames(returnAddresses), len(returnAddresses) > 0; more; {
		var f runtime.Frame
		f, more = frames.Next()
		all = append(all, f)
	}
	return all
}

// callsOf returns the places that call one of the functions. It serves calls that have returned, which
// no stack shows.
func callsOf(functions ...string) (calls []runtime.Frame) {
	start, code := readCode()
	for i := range code {
		target, next, ok := decodeCall(start+uintptr(i), code[i:])
		if !ok {
			continue
		}
		if f := runtime.FuncForPC(target); f != nil && f.Entry() == target && slices.Contains(functions, f.Name()) {
			calls = append(calls, framesAt([]uintptr{next})...)
		}
	}
	return calls
}

// readCode returns the program's machine code and its address.
func readCode() (start uintptr, code []byte) {
	const step = 16 // functions are aligned to it
	start, end := codeAddress(), codeAddress()
	for runtime.FuncForPC(start-step) != nil {
		start -= step
	}
	for runtime.FuncForPC(end) != nil {
		end += step
	}
	fd, err := syscall.Open("/proc/self/mem", syscall.O_RDONLY, 0)
	if err != nil {
		return 0, nil
	}
	defer syscall.Close(fd)
	code = make([]byte, end-start)
	n, _ := syscall.Pread(fd, code, int64(start))
	return start, code[:max(n, 0)]
}

// decodeCall returns the target and the return address, if code starts with a direct call.
func decodeCall(address uintptr, code []byte) (target, next uintptr, ok bool) {
	const amd64Call, arm64Call = 0xe8, 0b100101
	var word int32
	switch {
	case len(code) < 5:
	case runtime.GOARCH == "amd64" && code[0] == amd64Call: // the distance from the next instruction follows
		copy(memoryOf(&word), code[1:])
		return address + 5 + uintptr(word), address + 5, true
	case runtime.GOARCH == "arm64" && address%4 == 0 && code[3]>>2 == arm64Call: // 26 bits count instructions
		copy(memoryOf(&word), code)
		return address + 4*uintptr(word<<6>>6), address + 4, true
	}
	return 0, 0, false
}
