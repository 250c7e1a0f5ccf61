package libraries_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/testing/cluster"
)

const installSDK = `pip install "$(belfry sdk wheels)"`

// user has a directory, a real node, and a shell with belfry and the suite's Python.
type user struct {
	t    *testing.T
	dir  string
	node *cluster.Process
	env  []string
}

func newUser(t *testing.T) *user {
	t.Helper()
	node := cluster.New(t)
	path := []string{filepath.Dir(cluster.Binary(t)), filepath.Dir(interpreter(t)), os.Getenv("PATH")}
	packages := t.TempDir() // so that pip leaves the suite's Python unchanged

	return &user{t: t, dir: t.TempDir(), node: node, env: []string{
		"PATH=" + strings.Join(path, ":"), "HOME=" + t.TempDir(),
		"PIP_NO_INDEX=1", "PIP_TARGET=" + packages, "PYTHONPATH=" + packages,
		"BELFRY_NATS=" + node.URL, "BELFRY_HTTP=http://" + node.HTTP,
	}}
}

// startNode starts belfry up with the suite's Python and the default sandbox.
func (u *user) startNode(flags ...string) {
	u.t.Helper()
	u.node.Args = append([]string{"--python", interpreter(u.t), "--sandbox", ""}, flags...)
	u.node.Start()
}

func (u *user) path(name string) string { return filepath.Join(u.dir, name) }

func (u *user) save(name, text string) {
	u.t.Helper()
	must(u.t, os.MkdirAll(filepath.Dir(u.path(name)), 0o755))
	must(u.t, os.WriteFile(u.path(name), []byte(text), 0o600))
}

func (u *user) shell(commands string) *exec.Cmd {
	cmd := exec.Command("bash", "-ec", commands)
	cmd.Dir = u.dir
	cmd.Env = u.env
	return cmd
}

// types runs commands that must succeed, and returns their output.
func (u *user) types(commands string) string {
	u.t.Helper()
	return output(u.t, u.shell(commands))
}

// server is a shell whose last command replaces it, so that signals reach that command.
func (u *user) server(commands string) *exec.Cmd {
	last := strings.LastIndex(commands, "\n") + 1
	return u.shell(commands[:last] + "exec " + commands[last:])
}
