package supervisor

import (
	"os"
	"os/exec"
	"runtime"
	"unsafe"

	"golang.org/x/sys/windows"
)

// group is a job object with the child and its descendants. Windows kills them when the job's
// handle is closed, which also happens when this process dies.
type group struct {
	child *os.Process
	job   windows.Handle // 0 if the child could not be assigned to a job
}

func startGroup(cmd *exec.Cmd) (*group, error) {
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	return &group{cmd.Process, newJob(cmd.Process.Pid)}, nil
}

func newJob(pid int) windows.Handle {
	process, err := windows.OpenProcess(windows.PROCESS_SET_QUOTA|windows.PROCESS_TERMINATE, false, uint32(pid))
	if err != nil {
		return 0
	}
	defer windows.CloseHandle(process)
	job, err := windows.CreateJobObject(nil, nil)
	if err != nil {
		return 0
	}
	limits := new(windows.JOBOBJECT_EXTENDED_LIMIT_INFORMATION)
	limits.BasicLimitInformation.LimitFlags = windows.JOB_OBJECT_LIMIT_KILL_ON_JOB_CLOSE
	defer pin(limits)()
	_, err = windows.SetInformationJobObject(job, windows.JobObjectExtendedLimitInformation,
		uintptr(unsafe.Pointer(limits)), uint32(unsafe.Sizeof(*limits)))
	if err != nil || windows.AssignProcessToJobObject(job, process) != nil {
		_ = windows.CloseHandle(job)
		return 0
	}
	return job
}

// pin keeps a value in place while a function has its address as a uintptr.
func pin(pointer any) (unpin func()) {
	p := new(runtime.Pinner)
	p.Pin(pointer)
	return p.Unpin
}

// terminate kills the group, because Windows has no signal for a graceful stop.
func (g *group) terminate() { g.kill() }

func (g *group) kill() {
	if g.job == 0 || windows.TerminateJobObject(g.job, 1) != nil {
		_ = g.child.Kill()
	}
}

// jobAccounting is JOBOBJECT_BASIC_ACCOUNTING_INFORMATION.
type jobAccounting struct {
	_               [4]int64  // processor times
	_               [2]uint32 // page faults and total processes
	activeProcesses uint32
	_               uint32 // terminated processes
}

func (g *group) running() bool {
	info := new(jobAccounting)
	defer pin(info)()
	return g.job != 0 && windows.QueryInformationJobObject(g.job, windows.JobObjectBasicAccountingInformation,
		uintptr(unsafe.Pointer(info)), uint32(unsafe.Sizeof(*info)), nil) == nil && info.activeProcesses > 0
}

func (g *group) close() {
	if g.job != 0 {
		_ = windows.CloseHandle(g.job)
	}
}

func terminated(*os.ProcessState) bool { return true }
