package python

import (
	"bytes"
	"cmp"
	"errors"
	"log/slog"
	"sync"
	"syscall"
	"time"

	"github.com/belfryhq/belfry/exec"
	"github.com/belfryhq/belfry/exec/wire"
)

// rawBackground is the raw pipe to which Python writes the output that belongs to no run.
const rawBackground = 2

// output divides everything that the current run of a worker prints into lines. Other text goes to the executor's log.
type output struct {
	mu         sync.Mutex
	do         exec.Callbacks       // Log is nil between runs
	run        int                  // counts the runs, so that no reader gets lines of the next one
	captured   map[string]*splitter // by stream: text that Python sends in messages
	raw        [2]*splitter         // text that subprocesses write to the file descriptors 1 and 2
	background splitter             // text that belongs to no run
	outside    func() mask          // gives background its secrets, unless it is nil
	stacks     []byte               // takes the text of rawBackground unless it is nil: see collectStacks
	log        *slog.Logger
	function   string // the name of the function that ran last
	buf        []byte // for the raw pipes; the runs of a loopWorker have none
	paused     bool   // the raw pipes may hold text of a later run: see series
	resumed    sync.Cond
}

func newOutput(log *slog.Logger) *output {
	o := &output{
		log:      log,
		captured: map[string]*splitter{"stdout": {stream: "stdout"}, "stderr": {stream: "stderr"}, "log": {stream: "log"}},
		raw:      [2]*splitter{{stream: "stdout"}, {stream: "stderr"}},
	}
	o.resumed.L = &o.mu
	return o
}

func (o *output) splitters() []*splitter {
	return []*splitter{o.captured["stdout"], o.captured["stderr"], o.captured["log"], o.raw[0], o.raw[1]}
}

func (o *output) begin(function string, do exec.Callbacks, secrets mask) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.do = do
	o.run++
	o.function = function
	o.background.secrets = secrets
	for _, s := range o.splitters() {
		s.secrets, s.last = secrets, ""
	}
}

// setMask replaces the secrets during a run.
func (o *output) setMask(secrets mask) {
	o.mu.Lock()
	defer o.mu.Unlock()

	o.background.secrets = secrets
	for _, s := range o.splitters() {
		s.secrets = secrets
	}
}

// maskOutsideOfRuns sets the source of the secrets for text that belongs to no run.
func (o *output) maskOutsideOfRuns(secrets func() mask) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.outside = secrets
}

// lastOfPrograms returns the last line that a program of the run wrote to standard error. Call it after flush.
func (o *output) lastOfPrograms() string {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.raw[1].last
}

// lastError returns the last line that the run wrote to standard error. Without one, it returns the last warning or
// error that the run logged, or else what its programs wrote. The three arrive in any order. Call it after flush.
func (o *output) lastError() string {
	o.mu.Lock()
	defer o.mu.Unlock()
	return cmp.Or(o.captured["stderr"].last, o.captured["log"].last, o.raw[1].last)
}

// flush sends unfinished lines.
func (o *output) flush() {
	o.mu.Lock()
	defer o.mu.Unlock()
	for _, s := range o.splitters() {
		s.flush(o.do.Log)
	}
}

// end sends unfinished lines. Further text belongs to no run.
func (o *output) end() {
	o.mu.Lock()
	defer o.mu.Unlock()
	for _, s := range o.splitters() {
		s.flush(o.do.Log)
	}
	o.do = exec.Callbacks{}
}

func (o *output) flushBackground() {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.renewBackground()
	o.background.flush(o.logBackground)
}

func (o *output) renewBackground() {
	if o.outside != nil {
		o.background.secrets = o.outside()
	}
}

func (o *output) logBackground(line wire.LogLine) {
	if line.Text != "" {
		o.log.Info("a Python worker printed outside of a run", "function", o.function, "printed", line.Text)
	}
}

// write adds text to a stream of the current run, if there is one.
func (o *output) write(s *splitter, text []byte) {
	if o.do.Log == nil || s == &o.background {
		o.renewBackground()
		o.background.write(time.Now(), text, o.logBackground)
		return
	}

	if len(s.rest) == 0 && len(text) > 0 && text[0] == '\n' {
		for _, other := range o.splitters() { // on a terminal, an empty line ends the progress bar of another stream
			if other != s && bytes.IndexByte(other.rest, '\r') >= 0 {
				other.flush(o.do.Log)
			}
		}
	}
	s.write(time.Now(), text, o.do.Log)
	if len(s.rest) > 0 && o.do.Unfinished != nil {
		run := o.run
		o.do.Unfinished(func() []wire.LogLine { return o.unfinished(run) })
	}
}

// unfinished returns the lines of a run that have no end yet.
func (o *output) unfinished(run int) (lines []wire.LogLine) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.run != run || o.do.Log == nil {
		return nil
	}
	for _, s := range o.splitters() {
		if l := s.unfinished(); l.Text != "" {
			lines = append(lines, l)
		}
	}
	return lines
}

// take adds text that Python has captured.
func (o *output) take(stream, text string, record logRecord) error {
	o.mu.Lock()
	defer o.mu.Unlock()
	s := o.captured[stream]
	if s == nil {
		return errors.New("output of an unknown stream")
	}

	if len(s.rest) == 0 { // else this continues a long message
		s.record = record
	}
	o.write(s, []byte(text))
	return nil
}

// ownWarning begins each line that Belfry itself adds to the output. The shim has the same text.
const ownWarning = "WARNING belfry: "

// warn adds a warning of the runtime itself.
func (o *output) warn(text string) {
	_ = o.take("log", ownWarning+text+"\n", logRecord{level: levelWarning})
}

// pauseRaw keeps the followers of the raw pipes from reading, or lets them go on.
func (o *output) pauseRaw(paused bool) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.paused = paused
	o.resumed.Broadcast()
}

// readRaw reads once from a raw pipe without blocking, and adds the text. It returns the results of
// syscall.Read. It holds the lock for both steps. So when a reader finds the pipe empty, all its text
// has been added. A follower first waits for the end of a pause.
func (o *output) readRaw(which int, fd uintptr, follower bool) (int, error) {
	o.mu.Lock()
	defer o.mu.Unlock()

	stream := &o.background
	if which != rawBackground {
		stream = o.raw[which]
		for follower && o.paused {
			o.resumed.Wait()
		}
	}

	n, err := syscall.Read(int(fd), o.buf)
	switch {
	case n <= 0:
	case which != rawBackground || o.stacks == nil:
		o.write(stream, o.buf[:n])
	case len(o.stacks) < stacksBytesMax:
		o.stacks = append(o.stacks, o.buf[:n]...)
	}
	return n, err
}
