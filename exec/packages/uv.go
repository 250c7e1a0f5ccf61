package packages

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"time"
)

// ErrNoUV says that this machine lacks uv.
var ErrNoUV = errors.New("packages need uv, which is not in PATH: install it, such as with pip install uv")

// errOldUV says that uv does not know a flag.
var errOldUV = errors.New("the executor's uv is too old: upgrade uv")

// errorBytesMax bounds what an error repeats of uv's output.
const errorBytesMax = 480

// Installer resolves and installs packages for one Python. It is safe for concurrent use.
type Installer struct {
	uv       string // "" if there is no such program
	python   string
	version  string // of python
	index    index
	password string
	cache    string
}

// New makes an Installer for the path and the version of a Python. It creates no files.
func New(cfg Config, python, version string) (*Installer, error) {
	cfg = cfg.WithDefaults()
	index, err := cfg.index()
	if err != nil {
		return nil, err
	}
	in := &Installer{python: python, version: version, index: index, password: cfg.Password}
	for _, name := range []string{filepath.Join(filepath.Dir(python), cfg.UV), cfg.UV} {
		if path, err := exec.LookPath(name); err == nil {
			in.uv, _ = filepath.Abs(path) // it fails like the next call
		}
	}
	in.cache, err = filepath.Abs(filepath.Join(cfg.Cache, ownFolder))
	return in, err
}

// Works says whether uv was found.
func (in *Installer) Works() bool { return in.uv != "" }

// Cache is the absolute path of the folder in Config.Cache that has all files.
func (in *Installer) Cache() string { return in.cache }

// fetch is report for a command of uv that uses the index.
func (in *Installer) fetch(ctx context.Context, dir string, env []string, args ...string) (string, error) {
	// Building a source distribution would run its code.
	return in.report(ctx, dir, slices.Concat(in.index.env, env), in.uv, slices.Concat(args, in.index.args, []string{"--only-binary", ":all:"})...)
}

// run runs uv or Python in a directory. The error has their output in one line.
func (in *Installer) run(ctx context.Context, dir string, env []string, program string, args ...string) error {
	_, err := in.report(ctx, dir, env, program, args...)
	return err
}

// report is run, and returns the standard error of a program that succeeds.
func (in *Installer) report(ctx context.Context, dir string, env []string, program string, args ...string) (string, error) {
	cmd := exec.CommandContext(ctx, program, args...)
	cmd.Dir, cmd.WaitDelay, cmd.SysProcAttr = dir, time.Second, endsWithUs()
	cmd.Env = append([]string{
		"HOME=" + dir, "TMPDIR=" + dir, "LANG=C.UTF-8", "NO_COLOR=1", "UV_CACHE_DIR=" + filepath.Join(in.cache, "uv"),
		"UV_NO_CONFIG=1", "UV_PYTHON_DOWNLOADS=never", "UV_NO_PROGRESS=1", "UV_NO_WRAP=1", "UV_SYSTEM_CERTS=1",
	}, env...)
	for _, name := range strings.Fields("PATH SSL_CERT_FILE SSL_CERT_DIR HTTP_PROXY HTTPS_PROXY ALL_PROXY NO_PROXY http_proxy https_proxy all_proxy no_proxy") {
		if value := os.Getenv(name); value != "" {
			cmd.Env = append(cmd.Env, name+"="+value)
		}
	}
	var printed bytes.Buffer
	cmd.Stderr = &printed
	runtime.LockOSThread() // the child ends with the thread that has started it
	defer runtime.UnlockOSThread()
	switch err := cmd.Run(); {
	case err == nil:
		return printed.String(), nil
	case ctx.Err() != nil:
		return "", context.Cause(ctx)
	case printed.Len() == 0:
		return "", fmt.Errorf("%s: %w", filepath.Base(program), err)
	case strings.HasPrefix(printed.String(), "error: unexpected argument"):
		reason, _, _ := strings.Cut(printed.String(), "\n")
		return "", fmt.Errorf("%w (%s)", errOldUV, in.oneLine(reason))
	case undatedForm.Match(printed.Bytes()):
		return "", fmt.Errorf("%w: %s", errUndated, in.oneLine(printed.String()))
	}
	return "", errors.New(in.oneLine(printed.String()))
}

// oneLine turns uv's report into a message.
func (in *Installer) oneLine(report string) string {
	if in.password != "" {
		report = strings.ReplaceAll(report, in.password, "***")
	}
	var words []string
	for line := range strings.Lines(report) {
		if !strings.HasPrefix(line, "warning:") && !strings.HasPrefix(line, "Using ") && !strings.HasPrefix(line, "Resolved ") {
			words = append(words, strings.Fields(strings.TrimPrefix(strings.TrimLeft(line, " ×╰├│─▶"), "error:"))...)
		}
	}
	text := strings.ReplaceAll(strings.Join(words, " "), " cause:", ":")
	if len(text) > errorBytesMax { // the cause stands at the end
		text = text[:errorBytesMax/2] + " … " + text[len(text)-errorBytesMax/2:]
	}
	return strings.ToValidUTF8(text, "")
}
