package python

import (
	"bytes"
	"context"
	"encoding/json/v2"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	measure "github.com/belfryhq/belfry/exec/sys/machine"
)

const install = "install Python 3.9 or later or name one with --python"

// hashSeed gives a set of texts the same order in each attempt of a run. Never change it: runs wait across upgrades.
const hashSeed = "PYTHONHASHSEED=0"

// find returns the absolute path of the interpreter.
func find(name string) (string, error) {
	path, err := exec.LookPath(name)
	switch {
	case errors.Is(err, exec.ErrNotFound) && name == "python3", errors.Is(err, os.ErrNotExist):
		return "", fmt.Errorf("no Python found: %s", install)
	case errors.Is(err, os.ErrPermission):
		return "", fmt.Errorf("%s cannot be executed: %s", name, install)
	case err != nil:
		return "", fmt.Errorf("no Python found at %s: %s", name, install)
	}
	if path, err = filepath.Abs(path); err != nil {
		return "", fmt.Errorf("no Python found at %s: %w", name, err)
	}
	return path, nil
}

// program is Python with the shim, as the parent of workers.
type program struct {
	python   string // the interpreter, or a script that starts it
	entry    string // path of the shim's main file
	sandbox  sandboxConfig
	users    *users        // nil if workers run as the executor's user
	startMax time.Duration // see Config.StartMax
}

// errSilent says that a parent has not sent its hello within Config.StartMax.
var errSilent = errors.New("it did not answer in time")

// probe starts the first parent. It finds out whether this is a Python that Belfry can use.
func (g program) probe() (*parent, error) {
	p, err := g.start(context.Background())
	if errors.Is(err, errSilent) {
		return nil, fmt.Errorf("%s does not answer as Python does within %s: see whether the machine is overloaded, or %s", g.python, g.startMax, install)
	}
	if err != nil {
		return nil, fmt.Errorf("%s is no Python that Belfry can use (%w): %s", g.python, err, install)
	}
	if err := p.hello.checkVersion(g.python); err != nil {
		p.close()
		return nil, err
	}
	return p, nil
}

// start starts the parent of workers, and waits for its hello. If that fails, the error is the text that Python has
// printed, if there is any.
func (g program) start(ctx context.Context) (*parent, error) {
	config, err := json.Marshal(g.sandbox)
	if err != nil {
		return nil, err
	}

	var printed head
	// Not -I, with which Python ignores the seed. The environment has no other variable for Python.
	cmd := exec.Command(g.python, "-s", "-X", "utf8", g.entry, "3")
	cmd.Stdin = bytes.NewReader(config) // it names the files of keys, and everybody can read a command line
	cmd.Dir = "/"
	cmd.Env = []string{"PATH=" + os.Getenv("PATH"), "LANG=C.UTF-8", "TZ=UTC", hashSeed}
	cmd.Stdout = &printed
	if g.users != nil {
		cmd.ExtraFiles = []*os.File{g.users.lock}
	}

	p, err := startParent(ctx, cmd, g.startMax)
	if text := strings.Join(strings.Fields(printed.String()), " "); err != nil && text != "" && !errors.Is(err, errSilent) {
		return nil, errors.New(text)
	}
	return p, err
}

// startParent runs cmd with a socket as its descriptor 3, and waits for its hello. cmd.Stdout gets all output.
func startParent(ctx context.Context, cmd *exec.Cmd, startMax time.Duration) (*parent, error) {
	ctx, cancel := context.WithTimeoutCause(ctx, startMax, errSilent)
	defer cancel()
	conn, childEnd, err := socketPair()
	if err != nil {
		return nil, fmt.Errorf("python: no socket for the parent of workers: %w", err)
	}

	cmd.Stderr = cmd.Stdout
	cmd.WaitDelay = exitMax // programs that it has started may keep its output open
	cmd.ExtraFiles = append([]*os.File{childEnd}, cmd.ExtraFiles...)
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} // so that Ctrl-C in a terminal interrupts only us

	p := &parent{
		cmd: cmd, conn: conn, workers: map[uint64]*process{},
		started: make(chan appStarted, 1), ended: make(chan struct{}), over: make(chan struct{}),
	}
	err = measure.StartExact(p.cmd)
	_ = childEnd.Close() // so that we see when the parent closes its end
	if err != nil {
		_ = conn.Close()
		return nil, err
	}
	go func() {
		_ = p.cmd.Wait()
		close(p.ended)
	}()
	stop := context.AfterFunc(ctx, func() {
		p.kill()
		_ = conn.SetReadDeadline(time.Now())
	})
	err = p.greet()
	if !stop() {
		err = context.Cause(ctx)
	}
	if err != nil {
		p.kill()
		<-p.ended
		_ = conn.Close()
		return nil, err
	}
	go p.listen()
	return p, nil
}

// socketPair returns the two ends of a new socket: ours and that of a child process.
func socketPair() (ourEnd *net.UnixConn, childEnd *os.File, err error) {
	syscall.ForkLock.RLock()
	pair, err := unix.Socketpair(unix.AF_UNIX, socketType, 0)
	if err == nil {
		unix.CloseOnExec(pair[0])
		unix.CloseOnExec(pair[1])
	}
	syscall.ForkLock.RUnlock()
	if err != nil {
		return nil, nil, err
	}
	file := os.NewFile(uintptr(pair[0]), "python")
	childEnd = os.NewFile(uintptr(pair[1]), "python")
	conn, err := net.FileConn(file)
	if err = errors.Join(err, file.Close()); err != nil {
		return nil, nil, errors.Join(err, childEnd.Close())
	}
	return conn.(*net.UnixConn), childEnd, nil
}

// head keeps the beginning of the parent's output. The parent prints only errors.
type head struct {
	mu   sync.Mutex
	text []byte
}

// Write implements io.Writer.
func (t *head) Write(b []byte) (int, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.text = append(t.text, b[:min(len(b), errorTypeBytesMax-len(t.text))]...)
	return len(b), nil
}

func (t *head) String() string {
	t.mu.Lock()
	defer t.mu.Unlock()
	return string(t.text)
}

// pathOf returns the PATH of functions. If another python3 comes first in ours, it begins with the directory of
// their Python. So programs such as pip are those of its virtual environment.
func pathOf(python string) string {
	path, own := os.Getenv("PATH"), filepath.Dir(python)
	if first, err := exec.LookPath("python3"); err == nil && filepath.Dir(first) == own {
		return path
	}
	return own + string(filepath.ListSeparator) + path
}
