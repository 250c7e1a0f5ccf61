package python

import (
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"syscall"
	"time"
)

// process is a forked worker with its pipes, its session and its directory. It runs until stop is
// called. If it ends earlier, it has crashed.
type process struct {
	parent *parent
	number uint64        // identifies it in messages to the parent
	pid    int           // set before forked is closed
	forked chan struct{} // closed once the parent has reported pid
	dir    string        // "" if it has none
	pipes  *pipes

	end     exit          // set before ended is closed
	ended   chan struct{} // closed once the process and everything that it started are dead
	cleanUp func()        // called after its pipes and its directory are removed
	freed   chan struct{} // closed after cleanUp
	once    sync.Once
}

// newProcess asks the parent to fork a worker. log gets the output that belongs to no run.
func newProcess(p *parent, work string, limits *workerLimits, log *slog.Logger, cleanUp func()) (_ *process, err error) {
	dir, err := os.MkdirTemp(work, workerPrefix)
	if err != nil {
		return nil, fmt.Errorf("python: no directory for a worker: %w", err)
	}
	pipes, childEnds, err := openPipes(log)
	defer func() {
		closeAll(childEnds)
		if err != nil {
			closeAll(pipes.files)
			_ = os.RemoveAll(dir)
		}
	}()
	if err != nil {
		return nil, fmt.Errorf("python: no pipes for a worker: %w", err)
	}
	home, temporary := filepath.Join(dir, "run"), filepath.Join(dir, "tmp") // each run finds them empty
	if err = errors.Join(os.Mkdir(home, 0o700), os.Mkdir(temporary, 0o700)); err != nil {
		return nil, fmt.Errorf("python: no directory for a worker: %w", err)
	}
	if limits.UID != nil {
		for _, path := range []string{dir, home, temporary} {
			if err = os.Chown(path, *limits.UID, usersGroup); err != nil {
				return nil, fmt.Errorf("python: a worker's directory cannot be given to the worker's user: %w", err)
			}
		}
		for _, output := range childEnds[2:4] { // so that code can open /dev/stdout and /dev/stderr
			if err = output.Chown(*limits.UID, usersGroup); err != nil {
				return nil, fmt.Errorf("python: a worker's output cannot be given to the worker's user: %w", err)
			}
		}
	}
	limits.Dir = dir
	limits.Env["HOME"], limits.Env["TMPDIR"] = home, temporary
	return forkWith(p, limits, pipes, childEnds, cleanUp)
}

// forkProcess asks the parent of an application for a worker, which has neither limits nor a directory.
func forkProcess(g *generation, kind *workerLimits, log *slog.Logger, cleanUp func()) (_ *process, err error) {
	pipes, childEnds, err := openPipes(log)
	defer func() {
		closeAll(childEnds)
		if err != nil {
			closeAll(pipes.files)
		}
	}()
	if err != nil {
		return nil, fmt.Errorf("python: no pipes for a worker: %w", err)
	}

	pipes.out.background.secrets = g.secrets.mask // it may print before its first run
	return forkWith(g.parent, kind, pipes, childEnds, cleanUp)
}

func forkWith(p *parent, limits *workerLimits, pipes *pipes, childEnds []*os.File, cleanUp func()) (*process, error) {
	w := &process{dir: limits.Dir, pipes: pipes, forked: make(chan struct{}), ended: make(chan struct{}), freed: make(chan struct{}), cleanUp: cleanUp}
	if err := p.fork(w, limits, append(childEnds[:5:5], pipes.tickets.read)); err != nil {
		return nil, err
	}

	pipes.follow()
	return w, nil
}

// id waits until the parent has forked the process, and returns its pid. It returns 0 if the parent could not fork.
func (p *process) id() int {
	select {
	case <-p.forked:
	case <-p.ended:
	}
	return p.pid
}

// kill kills the process and everything that it has started. It may be called at any time, from any
// goroutine.
func (p *process) kill() { p.parent.tell(command{Kill: p.number}) }

// signal sends a signal to the process, but not to processes that it has started.
func (p *process) signal(sig syscall.Signal) {
	p.parent.tell(command{Signal: p.number, Number: int(sig)})
}

// stop kills the process and everything that it has started, then closes its pipes and removes its
// directory. It returns when that is done, or after reapMax. It may be called more than once.
func (p *process) stop() {
	p.once.Do(func() {
		p.kill()
		go func() {
			<-p.ended
			p.pipes.close()
			_ = removeAll(p.dir)
			p.cleanUp()
			close(p.freed)
		}()
	})
	within(reapMax, p.freed)
}

// within waits until a channel is closed, at most for max. It says whether the channel was closed.
func within(max time.Duration, c <-chan struct{}) bool {
	timeout := time.NewTimer(max)
	defer timeout.Stop()
	select {
	case <-c:
		return true
	case <-timeout.C:
		return false
	}
}

// removeAll removes a directory, even if code has taken away the right to write to directories in it.
func removeAll(dir string) error {
	err := os.RemoveAll(dir)
	if err == nil {
		return nil
	}
	_ = filepath.WalkDir(dir, func(path string, entry os.DirEntry, err error) error {
		if entry != nil && entry.IsDir() {
			_ = os.Chmod(path, 0o700)
		}
		return nil
	})
	return os.RemoveAll(dir)
}

// exit says how a process ended that has closed its pipe. killed says whether somebody else killed it.
// If the process does not end, exit kills it.
func (p *process) exit() (how string, killed bool) {
	// On a busy machine, the parent may take longer to notice that the process has ended.
	ended := within(exitMax, p.ended) || hasEnded(p.id()) && within(reapMax, p.ended)
	p.stop()
	if !ended {
		return "it closed its channel to Belfry", false
	}
	return p.end.String(), p.end.killed()
}

// hasEnded says whether the process and everything that it started are dead.
func (p *process) hasEnded() bool {
	select {
	case <-p.ended:
		return true
	default:
		return false
	}
}

// diedWithParent says whether the process was forked, and has ended without a parent to clean up after it.
func (p *process) diedWithParent() bool {
	return p.hasEnded() && p.pid != 0 && p.end.why != ""
}

// killOrphans kills the programs of a process that has died with its parent. They would work beside a retry.
func (p *process) killOrphans() {
	if p.diedWithParent() {
		_ = syscall.Kill(-p.id(), syscall.SIGKILL)
	}
}

// terminated says whether a signal of a service manager has ended the process.
func (p *process) terminated() bool {
	return p.hasEnded() && p.end.terminated()
}
