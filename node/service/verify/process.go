package verify

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"runtime/debug"
	"strconv"
	"syscall"
)

// process is a running Serve.
type process struct {
	in  io.WriteCloser
	out io.Reader
	end func() exit // ends it, and waits. Call it once.
}

// exit says how a process has ended by itself.
type exit struct {
	err    error
	output string // what it has printed to standard error
	killed bool   // by a signal that is not ours
}

// niceness makes the node three times as important. With the lowest priority, a busy machine would never finish.
const niceness = 5

// garbagePercent bounds the garbage of the process, relative to its live heap. That heap grows with each run in the log, and
// Go's default would double it.
const garbagePercent = 50

// start starts the process. It ends with ctx.
func (c Config) start(ctx context.Context) (*process, error) {
	if c.Command == nil {
		return startInside(ctx), nil
	}
	var printed bytes.Buffer
	cmd := c.Command()
	cmd.Env = []string{"GOMAXPROCS=1", "GOGC=" + strconv.Itoa(garbagePercent), "GOMEMLIMIT=" + strconv.FormatInt(c.Memory, 10)}
	if zones, set := os.LookupEnv("ZONEINFO"); set { // the database of time zones, if it is not the machine's
		cmd.Env = append(cmd.Env, "ZONEINFO="+zones)
	}
	cmd.Dir = "/"
	cmd.Stderr = &printed
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} // so that Ctrl-C in a terminal interrupts only us
	in, err := cmd.StdinPipe()
	if err != nil {
		return nil, err
	}
	out, err := cmd.StdoutPipe()
	if err != nil {
		return nil, errors.Join(err, in.Close())
	}
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	// Neither is essential, and other systems than Linux lack the second. A priority belongs to a thread, and the group
	// has all threads.
	_ = syscall.Setpriority(syscall.PRIO_PGRP, cmd.Process.Pid, niceness)
	_ = os.WriteFile(fmt.Sprintf("/proc/%d/oom_score_adj", cmd.Process.Pid), []byte("1000"), 0) // if memory runs out, the kernel kills it first
	release := context.AfterFunc(ctx, func() { _ = cmd.Process.Kill() })
	return &process{in: in, out: out, end: func() exit {
		_ = out.Close()
		_ = in.Close()
		err := cmd.Wait()
		release()
		status, _ := cmd.ProcessState.Sys().(syscall.WaitStatus)
		return exit{err: err, output: printed.String(), killed: status.Signaled() && status.Signal() == syscall.SIGKILL}
	}}, nil
}

// startInside runs Serve in this process.
func startInside(ctx context.Context) *process {
	in, feed := io.Pipe()
	answers, out := io.Pipe()
	ended := make(chan exit, 1)
	go func() {
		var e exit
		defer func() {
			if defect := recover(); defect != nil {
				e = exit{err: fmt.Errorf("panic: %v", defect), output: string(debug.Stack())}
			}
			_ = in.Close()
			_ = out.Close()
			ended <- e
		}()
		e.err = serve(ctx, in, out, wallClock())
	}()
	return &process{in: feed, out: answers, end: func() exit {
		_ = answers.Close()
		_ = feed.Close()
		return <-ended
	}}
}
