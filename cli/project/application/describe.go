package application

import (
	"context"
	_ "embed" // for the script
	"encoding/json/jsontext"
	"encoding/json/v2"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/belfryhq/belfry/exec/python/shim"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
)

// outputBytesMax is how much an error shows of the last output of a Python that has crashed.
const outputBytesMax = 4 << 10

// The files in the temporary directory. The result has its own, since applications print.
const (
	scriptFile = "describe.py"
	resultFile = "result.json"
	outputFile = "output.txt"
)

//go:embed describe.py
var script []byte

// Config says what to import, and how.
type Config struct {
	Module     string
	Python     string
	Dir        string   // the working directory, which is first on sys.path
	SourceRoot string   // an absolute path, which is second on sys.path
	Env        []string // is added to our own environment
}

// Description is the part of describe in valstorm/_application.py that becomes records.
type Description struct {
	Tasks     []wire.Task  `json:"tasks"`
	Schedules []api.Fields `json:"schedules"` // of triggers
	Warnings  []string     `json:"warnings"`
	// Faults would lose work without an error. Only a deploy refuses them, so an executor still starts.
	Faults []string `json:"faults"`

	DjangoZone string `json:"django_zone"` // TIME_ZONE; "" for UTC, and without Django
}

type result struct {
	Description Description `json:"description"`
	Error       string      `json:"error"`
	Traceback   string      `json:"traceback"`
}

// Describe imports the application. The lines after the first one of an error are Python's traceback.
func Describe(ctx context.Context, cfg Config) (Description, error) {
	temp, err := os.MkdirTemp("", "belfry-apply-")
	if err != nil {
		return Description{}, fmt.Errorf("the application cannot be imported: %w: set TMPDIR to a writable directory", err)
	}
	defer func() { _ = os.RemoveAll(temp) }()

	cmd, err := cfg.command(ctx, temp)
	if err != nil {
		return Description{}, err
	}

	r, err := run(cmd, temp)
	switch {
	case ctx.Err() != nil:
		return Description{}, ctx.Err()
	case err != nil:
		return Description{}, fmt.Errorf("%s cannot be imported: %w", cfg.Module, err)
	case r.Error != "":
		summary, _, _ := strings.Cut(r.Error, "\n")
		return Description{}, fmt.Errorf("%s cannot be imported by %s: %s; fix the application, set the variables that it needs, or name its Python with --python\n%s",
			cfg.Module, cmd.Path, summary, strings.TrimSpace(r.Traceback))
	case len(r.Description.Faults) > 0:
		return Description{}, errors.New(strings.Join(r.Description.Faults, "; "))
	}
	return r.Description, nil
}

func (cfg Config) command(ctx context.Context, temp string) (*exec.Cmd, error) {
	python, err := exec.LookPath(cfg.Python)
	if err == nil {
		python, err = filepath.Abs(python) // it starts in another directory
	}
	if err != nil {
		return nil, fmt.Errorf("%s cannot be imported, since there is no program %q: name the application's Python with --python", cfg.Module, cfg.Python)
	}

	// -B keeps bytecode out of the project.
	cmd := exec.CommandContext(ctx, python, "-B", filepath.Join(temp, scriptFile), cfg.Module, cfg.SourceRoot, filepath.Join(temp, resultFile))
	cmd.Dir = cfg.Dir
	cmd.Env = append(cmd.Environ(), cfg.Env...)
	cmd.Env = append(cmd.Env, "PYTHONSAFEPATH=") // it would hide our valstorm from the script
	return cmd, nil
}

// run unpacks the script and valstorm into temp, and waits for the result.
func run(cmd *exec.Cmd, temp string) (r result, _ error) {
	output, err := unpack(temp, script)
	if err != nil {
		return r, err
	}
	defer func() { _ = output.Close() }()

	cmd.Stdout = output
	cmd.Stderr = output
	err = cmd.Run()
	if cmd.ProcessState == nil {
		return r, err
	}

	written, err := os.ReadFile(filepath.Join(temp, resultFile))
	if err != nil {
		return r, fmt.Errorf("%s ended without a result (%v): check that it is Python 3.9 or later, and can import the module\n%s", cmd.Path, cmd.ProcessState, lastOutput(temp))
	}

	err = json.Unmarshal(written, &r, jsontext.AllowInvalidUTF8(true))
	return r, err
}

// unpack writes a script and valstorm into temp. It returns a file for Python's output, since a child of the application
// could keep a pipe open.
func unpack(temp string, script []byte) (*os.File, error) {
	err := errors.Join(os.CopyFS(temp, shim.Files), os.WriteFile(filepath.Join(temp, scriptFile), script, 0o600))
	if err != nil {
		return nil, err
	}
	return os.Create(filepath.Join(temp, outputFile))
}

func lastOutput(temp string) string {
	printed, _ := os.ReadFile(filepath.Join(temp, outputFile)) // an error is useful without it
	return strings.TrimSpace(string(printed[max(0, len(printed)-outputBytesMax):]))
}
