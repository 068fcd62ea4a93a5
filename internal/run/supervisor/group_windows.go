package supervisor

import (
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"syscall"
	"time"
	"unsafe"

	"golang.org/x/sys/windows"
)

// stopGrace is how long a group has to exit after the console break.
const stopGrace = 2 * time.Second

var ntResumeProcess = windows.NewLazySystemDLL("ntdll.dll").NewProc("NtResumeProcess")

// group is a job object with the child and its descendants. Windows kills them when the job's
// handle is closed, which also happens when this process dies. They are also a console process
// group, so they receive a break that is meant for them alone, and no Ctrl-C.
type group struct {
	id      uint32
	child   windows.Handle   // keeps Windows from giving the ID to another process
	job     windows.Handle   // 0 if the child could not be assigned to a job
	reached []windows.Handle // the processes that were sent the break
}

// startGroup keeps the child suspended until it is in the job, so that no descendant escapes.
func startGroup(cmd *exec.Cmd) (*group, error) {
	var attr syscall.SysProcAttr
	if cmd.SysProcAttr != nil {
		attr = *cmd.SysProcAttr // several commands may share it
	}
	attr.CreationFlags |= windows.CREATE_NEW_PROCESS_GROUP | windows.CREATE_SUSPENDED
	cmd.SysProcAttr = &attr
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	g := &group{id: uint32(cmd.Process.Pid)}
	if err := g.adopt(); err != nil {
		g.close()
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
		return nil, fmt.Errorf("cannot resume the child: %w", err)
	}
	return g, nil
}

// adopt assigns the suspended child to a job and resumes it. Package exec closes the handle of its
// thread, which ResumeThread would need.
func (g *group) adopt() (err error) {
	const access = windows.PROCESS_SET_QUOTA | windows.PROCESS_TERMINATE | windows.PROCESS_SUSPEND_RESUME
	if g.child, err = windows.OpenProcess(access, false, g.id); err != nil {
		return err
	}
	g.job = newJob(g.child)
	if status, _, _ := ntResumeProcess.Call(uintptr(g.child)); uint32(status) != 0 {
		return windows.NTStatus(status)
	}
	return nil
}

func newJob(process windows.Handle) windows.Handle {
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

// terminate sends a console break to the group, and reports whether it could. Windows has no other signal.
func (g *group) terminate(os.Signal) bool {
	members := g.members()
	for _, pid := range members { // before the break, which may end them
		if h, err := windows.OpenProcess(windows.PROCESS_QUERY_LIMITED_INFORMATION, false, pid); err == nil {
			g.reached = append(g.reached, h)
		}
	}
	return sendBreak(g.id, members)
}

// diedOfRequest reports whether the default handler of the break has ended one of the processes.
// The child's own status is not enough, because a script or a launcher may replace that of its worker.
func (g *group) diedOfRequest(*os.ProcessState, os.Signal) bool {
	return slices.ContainsFunc(g.reached, func(h windows.Handle) bool {
		var code uint32
		return windows.GetExitCodeProcess(h, &code) != nil || code == uint32(windows.STATUS_CONTROL_C_EXIT)
	})
}

// maxProcesses limits the lists of a job's and a console's processes. A group with more is killed
// without a break.
const maxProcesses = 4096

// jobProcesses is JOBOBJECT_BASIC_PROCESS_ID_LIST.
type jobProcesses struct {
	_      uint32 // assigned processes
	listed uint32
	ids    [maxProcesses]uintptr
}

func (g *group) members() (pids []uint32) {
	if g.job == 0 {
		return []uint32{g.id}
	}
	list := new(jobProcesses)
	defer pin(list)()
	if windows.QueryInformationJobObject(g.job, windows.JobObjectBasicProcessIdList,
		uintptr(unsafe.Pointer(list)), uint32(unsafe.Sizeof(*list)), nil) != nil {
		return nil
	}
	for _, id := range list.ids[:min(list.listed, maxProcesses)] {
		pids = append(pids, uint32(id))
	}
	return pids
}

// hasOthers is always false. It matters only for a child that dies of a signal, and Windows has none.
func (*group) hasOthers() bool { return false }

func (g *group) kill() {
	if g.job == 0 || windows.TerminateJobObject(g.job, 1) != nil {
		_ = windows.TerminateProcess(g.child, 1)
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
	for _, h := range append(g.reached, g.child, g.job) {
		if h != 0 {
			_ = windows.CloseHandle(h)
		}
	}
}

// terminated is always true, because scripts and launchers have no common status for a break.
func terminated(*os.ProcessState, os.Signal) bool { return true }

// reportsSignal is always false, because diedOfRequest has seen the status of the default handler.
func reportsSignal(*os.ProcessState) bool { return false }

// signalName names the request to stop.
func signalName(os.Signal) string { return "the console break" }
