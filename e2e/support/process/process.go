// Package process runs programs that also end when the current process crashes.
package process

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"sync/atomic"
	"syscall"
	"time"
)

// HangTimeout ends a wait that hangs. The longest wait is for a whole migration, which took over 10 minutes at a load
// of 38 on two cores.
const HangTimeout = 25 * time.Minute

// Process is a running program. The kernel kills it when the current process ends.
type Process struct {
	name string
	cmd  *exec.Cmd
	log  string
	// done is closed after the process has ended.
	done chan struct{}
	// stopped is set before the process is stopped.
	stopped atomic.Bool
}

// Start runs a program in the directory, and writes its output to a log there.
func Start(dir, name, program string, env []string, args ...string) (*Process, error) {
	r := &Process{name: name, log: filepath.Join(dir, name+".log"), done: make(chan struct{})}
	file, err := os.OpenFile(r.log, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return nil, fmt.Errorf("create the log of %s: %w", name, err)
	}
	r.cmd = exec.Command(program, args...)
	r.cmd.Dir = dir
	r.cmd.Env = append(os.Environ(), env...)
	r.cmd.Stdout, r.cmd.Stderr = file, file
	// In its own process group, the program does not get an interrupt from the terminal.
	r.cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL, Setpgid: true}
	started := make(chan error, 1)
	go func() {
		// The kernel sends the death signal when this thread ends, so it must wait for the process.
		runtime.LockOSThread()
		defer runtime.UnlockOSThread()
		defer close(r.done)
		defer func() { _ = file.Close() }()
		err := r.cmd.Start()
		started <- err
		if err == nil {
			_ = r.cmd.Wait()
		}
	}()
	if err := <-started; err != nil {
		return nil, fmt.Errorf("start %s: %w", name, err)
	}
	return r, nil
}

// PID returns the process ID.
func (r *Process) PID() int { return r.cmd.Process.Pid }

// Args returns the arguments of the program.
func (r *Process) Args() []string { return r.cmd.Args[1:] }

// Log returns the path of the log.
func (r *Process) Log() string { return r.log }

// Stop sends the signal and waits until the process has ended. It kills a process that hangs.
func (r *Process) Stop(signal os.Signal) error { return r.stopWithin(HangTimeout, signal) }

func (r *Process) stopWithin(timeout time.Duration, signal os.Signal) error {
	if r.Ended() == nil {
		r.stopped.Store(true)
	}
	if err := r.signal(signal); err != nil {
		return fmt.Errorf("stop %s: %w", r.name, err)
	}
	select {
	case <-r.done:
		return nil
	case <-time.After(timeout):
	}
	if err := r.signal(os.Kill); err != nil {
		return fmt.Errorf("kill %s: %w", r.name, err)
	}
	<-r.done
	return nil
}

func (r *Process) signal(signal os.Signal) error {
	if err := r.cmd.Process.Signal(signal); err != nil && !errors.Is(err, os.ErrProcessDone) {
		return err
	}
	return nil
}

// Ended returns an error with the end of the log if the process has ended.
func (r *Process) Ended() error {
	select {
	case <-r.done:
		return fmt.Errorf("%s ended (%s). Last lines of its log:\n%s", r.name, r.cmd.ProcessState, r.Tail())
	default:
		return nil
	}
}

// EndedByItself returns an error if the process has ended without Stop.
func (r *Process) EndedByItself() error {
	if r.stopped.Load() {
		return nil
	}
	return r.Ended()
}

// Tail returns the last lines of the log.
func (r *Process) Tail() string {
	const maxLength = 4096
	text, err := os.ReadFile(r.log)
	if err != nil {
		return err.Error()
	}
	return string(text[max(0, len(text)-maxLength):])
}
