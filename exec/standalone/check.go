package standalone

import (
	"bytes"
	"context"
	_ "embed" // for packages.py
	"encoding/json/v2"
	"errors"
	"fmt"
	"os"
	osexec "os/exec"
	"slices"
	"strings"
	"time"

	"github.com/belfryhq/belfry/exec/python"
)

// listMax bounds how long Python may take to list its packages. A thousand packages on a slow disk take
// seconds.
const listMax = time.Minute

//go:embed packages.py
var listPackages string

// Offer is what an executor would offer on this machine.
type Offer struct {
	Slots     int            `json:"slots"`
	Python    Python         `json:"python"`
	Sandboxes []python.Offer `json:"sandboxes"` // all levels, also those that this machine lacks
	// DefaultGaps says which protections are missing without --sandbox, and what to do, or is "".
	DefaultGaps string `json:"default_gaps,omitzero"`
}

// Levels returns the sandboxes that this machine has.
func (o Offer) Levels() (names []string) {
	for _, s := range o.Sandboxes {
		if s.Why == "" {
			names = append(names, string(s.Level))
		}
	}
	return names
}

// Lacks returns the lowest sandbox that this machine lacks, with the reason. It returns "" if the
// machine has all of them.
func (o Offer) Lacks() string {
	for _, s := range o.Sandboxes {
		if s.Why != "" {
			return "not " + string(s.Level) + ": " + s.Why
		}
	}
	return ""
}

// Python is an interpreter and its packages.
type Python struct {
	Version  string    `json:"version"`
	Path     string    `json:"path"`
	Packages []Package `json:"packages"`
}

// Package is an installed package.
type Package struct {
	Name    string `json:"name"`
	Version string `json:"version"`
}

// Check returns what an executor with this Config would offer. It starts Python as an executor does,
// but does not connect to a node.
func Check(ctx context.Context, cfg Config) (Offer, error) {
	cfg = cfg.WithDefaults()
	runtime, err := python.New(cfg.Python)
	if err != nil {
		return Offer{}, err
	}
	offer := Offer{Slots: cfg.Executor.Slots, Sandboxes: runtime.Offers(), DefaultGaps: runtime.SandboxGaps()}
	offer.Python, err = interpreter(ctx, cfg.Python.Python)
	offer.Python.Version = runtime.Version()
	return offer, errors.Join(err, runtime.Close())
}

// interpreter asks Python for its path and packages. It leaves out packages in the user's home
// directory, because workers cannot import them.
func interpreter(ctx context.Context, program string) (p Python, err error) {
	ctx, cancel := context.WithTimeout(ctx, listMax)
	defer cancel()
	list := osexec.CommandContext(ctx, program, "-I", "-X", "utf8", "-c", listPackages)
	list.Env = []string{"PATH=" + os.Getenv("PATH"), "LANG=C.UTF-8", "TZ=UTC"}
	list.WaitDelay = time.Second
	out, err := list.Output()
	if err != nil {
		return p, fmt.Errorf("%s does not list its packages (%w): see what %s -m pip list says", program, err, program)
	}
	// The last line is the answer. Python's site hooks may print other lines before it.
	lines := bytes.Split(bytes.TrimSpace(out), []byte("\n"))
	if err := json.Unmarshal(lines[len(lines)-1], &p); err != nil {
		return p, fmt.Errorf("%s does not list its packages as expected (%w): see what %s -m pip list says", program, err, program)
	}
	slices.SortFunc(p.Packages, func(a, b Package) int {
		return strings.Compare(strings.ToLower(a.Name), strings.ToLower(b.Name))
	})
	return p, nil
}
