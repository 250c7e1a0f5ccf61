package main

import (
	"context"
	"fmt"
	"net"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"strconv"
	"syscall"
	"time"
)

// The longest start and stop of a server.
const (
	startMax = time.Minute
	stopMax  = 20 * time.Second
)

// workspace is a directory, and the user whose programs run in it.
type workspace struct {
	dir   string
	owner *syscall.Credential // nil is the present user
}

// newWorkspace gives dir to a user. "" is the present one.
func newWorkspace(dir, name string) (workspace, error) {
	if err := os.Chmod(dir, 0o755); err != nil {
		return workspace{}, err
	}
	if name == "" {
		return workspace{dir: dir}, nil
	}

	account, err := user.Lookup(name)
	if err != nil {
		return workspace{}, err
	}
	uid, _ := strconv.Atoi(account.Uid) // a number on Linux
	gid, _ := strconv.Atoi(account.Gid)
	return workspace{dir: dir, owner: &syscall.Credential{Uid: uint32(uid), Gid: uint32(gid)}}, os.Chown(dir, uid, gid)
}

// command leaves out variables such as GOGC and BELFRY_NATS, so that servers run with their defaults.
func (w workspace) command(program string, args ...string) *exec.Cmd {
	cmd := exec.Command(program, args...)
	cmd.Dir = w.dir
	cmd.Env = []string{"PATH=" + os.Getenv("PATH"), "HOME=" + w.dir, "TMPDIR=" + w.dir}
	cmd.SysProcAttr = &syscall.SysProcAttr{Credential: w.owner}
	return cmd
}

// server is a running program.
type server struct {
	process *os.Process
	ended   chan struct{}
}

// startServer starts a program, and returns when ready succeeds.
func startServer(ctx context.Context, cmd *exec.Cmd, ready func(context.Context) error) (*server, error) {
	log, err := os.Create(filepath.Join(cmd.Dir, "server.log"))
	if err != nil {
		return nil, err
	}
	defer log.Close()

	cmd.Stdout = log
	cmd.Stderr = log
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	s := &server{process: cmd.Process, ended: make(chan struct{})}

	ctx, cancel := context.WithTimeout(ctx, startMax)
	defer cancel()
	go func() {
		_ = cmd.Wait() // its log tells more
		cancel()
		close(s.ended)
	}()

	for ready(ctx) != nil {
		if ctx.Err() != nil {
			s.stop()
			output, _ := os.ReadFile(log.Name())
			return nil, fmt.Errorf("%s did not start: %s", cmd.Path, output)
		}
		time.Sleep(20 * time.Millisecond)
	}
	return s, nil
}

// stop ends the server. Signals fail only if it has ended already.
func (s *server) stop() {
	_ = s.process.Signal(os.Interrupt)
	select {
	case <-s.ended:
	case <-time.After(stopMax):
		_ = s.process.Kill()
		<-s.ended
	}
}

// freePorts returns different free ports of the loopback address.
func freePorts(count int) ([]string, error) {
	var ports []string
	for range count {
		listener, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			return nil, err
		}
		defer listener.Close()
		ports = append(ports, strconv.Itoa(listener.Addr().(*net.TCPAddr).Port))
	}
	return ports, nil
}
