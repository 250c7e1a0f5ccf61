package python

import (
	"bufio"
	"errors"
	"log/slog"
	"os"
	"sync"
	"syscall"
)

// pipes connect a worker with the executor.
type pipes struct {
	requests  *os.File
	responses *bufio.Reader
	tickets   tickets
	out       *output
	raw       []*rawPipe     // stdout, stderr and rawBackground
	files     []*os.File     // our ends of all pipes
	reading   sync.WaitGroup // the readers of raw
}

// openPipes opens the pipes. It also returns the ends that only the worker keeps: requests, responses, stdout, stderr,
// background output. After an error, the caller closes those that are open.
func openPipes(log *slog.Logger) (p *pipes, childEnds []*os.File, err error) {
	p = &pipes{out: newOutput(log)}
	p.out.buf = make([]byte, 4096)
	if p.tickets.read, p.tickets.write, err = os.Pipe(); err != nil {
		return p, nil, err
	}
	p.files = []*os.File{p.tickets.read, p.tickets.write}
	for i := range 5 {
		r, w, err := os.Pipe()
		if err != nil {
			return p, childEnds, err
		}
		ourEnd, childEnd := r, w
		switch i {
		case 0:
			ourEnd, childEnd = w, r
			p.requests = w
		case 1:
			p.responses = bufio.NewReaderSize(r, 16<<10)
		default:
			conn, err := r.SyscallConn()
			if err != nil {
				return p, append(childEnds, r, w), err
			}
			p.raw = append(p.raw, &rawPipe{conn: conn, out: p.out, which: i - 2})
		}
		p.files, childEnds = append(p.files, ourEnd), append(childEnds, childEnd)
	}
	return p, childEnds, nil
}

// follow reads the raw pipes until close is called.
func (p *pipes) follow() {
	for _, pipe := range p.raw {
		p.reading.Go(pipe.follow)
	}
}

// drain reads what subprocesses have printed so far. It returns false if there may be more.
func (p *pipes) drain() bool {
	empty := true
	for _, pipe := range p.raw[:rawBackground] {
		empty = pipe.drain() && empty
	}
	return empty
}

func (p *pipes) close() {
	p.out.pauseRaw(false) // else the followers would not end
	p.raw[rawBackground].drain()
	closeAll(p.files)
	p.reading.Wait()
	p.out.flushBackground()
}

func closeAll(files []*os.File) {
	for _, f := range files {
		_ = f.Close()
	}
}

// rawPipe is a pipe that subprocesses write to. It is read all the time, so that they never block.
type rawPipe struct {
	conn  syscall.RawConn
	out   *output
	which int
}

// follow reads until the pipe is closed.
func (p *rawPipe) follow() {
	_ = p.conn.Read(func(fd uintptr) bool {
		for {
			n, err := p.out.readRaw(p.which, fd, true)
			switch {
			case errors.Is(err, syscall.EINTR):
			case errors.Is(err, syscall.EAGAIN):
				return false
			case n <= 0:
				return true
			}
		}
	})
}

// drain reads what a run has written before it ended. It stops after pipeBytes, because processes that
// are still alive may go on writing. Then it returns false, as the rest would appear in the next run.
func (p *rawPipe) drain() (empty bool) {
	_ = p.conn.Control(func(fd uintptr) {
		for left := pipeBytes; left > 0; {
			n, err := p.out.readRaw(p.which, fd, false)
			if errors.Is(err, syscall.EINTR) {
				continue
			}
			if n <= 0 {
				empty = true
				return
			}
			left -= n
		}
	})
	return empty
}

// pipeBytes is how many bytes a pipe can hold.
const pipeBytes = 64 << 10
