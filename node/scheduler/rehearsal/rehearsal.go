// Package rehearsal plays a function in fake time, without a node.
//
// The first play drives the commands of a leader with a clock that jumps. Its steps really run, and it stops only for waits.
// The second play stops the code after each of those steps, and lets it go on in a new process with the stored results. It
// compares where the code comes to next, and what it gives to that step. It calls no step's function: so steps have their
// effects once, and may give random results.
package rehearsal

import (
	"cmp"
	"context"
	"encoding/json/jsontext"
	"fmt"
	"strings"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec"
	"github.com/belfryhq/belfry/exec/packages/lock"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
)

// DefaultWaitsMax ends an endless loop of waits while its timeline is still readable.
const DefaultWaitsMax = 100

// Script says what to play.
type Script struct {
	Function Function
	Data     jsontext.Value
	Key      string     // of the run; optional
	Called   []Function // those that the code may call
	Signals  []Signal   // for the run of Function
	// Settings are those of all functions, such as retry and env. They go before those of a Function.
	Settings api.FunctionInput
	// User is the id of current_user. Defaults to api.Admin.
	User string
	// Start is when the fake time begins. Defaults to now.
	Start time.Time
	// WaitsMax bounds the sleeps and the waits for signals of each run. Defaults to DefaultWaitsMax.
	WaitsMax int
}

// Function has code, or a Result that each call gives at once.
type Function struct {
	Name, Code string
	Files      map[string]string
	Lock       string // the runtimes must have its packages
	Result     jsontext.Value
	Settings   api.Fields // as in function.create, and with its defaults
	// Prefer has the versions that a function without a Lock should get, as a lock.
	Prefer string
}

// Signal comes some time after the start.
type Signal struct {
	Name  string
	After eventlog.Duration
	Data  jsontext.Value
}

// WithDefaults returns s with its empty fields set.
func (s Script) WithDefaults() Script {
	if s.Start.IsZero() {
		s.Start = time.Now().Truncate(time.Second)
	}
	s.User, s.WaitsMax = cmp.Or(s.User, api.Admin), cmp.Or(s.WaitsMax, DefaultWaitsMax)
	return s
}

// Runtimes execute the code of the two plays. They may be the same one.
type Runtimes struct{ First, Second exec.Runtime }

// Play rehearses a script. Report.Verdict says how that went. The error is for a script that is invalid, a Python that
// fails, or the end of ctx. The report then has what happened before.
func Play(ctx context.Context, in Runtimes, script Script) (Report, error) {
	script = script.WithDefaults()
	report := Report{Start: eventlog.TimeOf(script.Start)}
	for _, f := range append([]Function{script.Function}, script.Called...) {
		warnings, err := check(ctx, in.First, f)
		if err != nil {
			return report, err
		}
		report.Warnings = append(report.Warnings, warnings...)
	}
	first, err := newFirstPlay(in.First, script, &report)
	if err == nil {
		err = first.play(ctx)
	}
	if err != nil || report.Verdict == Endless || report.Verdict == Differs {
		return report, err
	}
	second := secondPlay{runtime: in.Second, files: first.files, state: first.state, report: &report}
	for _, r := range first.order {
		if err := second.play(ctx, r); err != nil || report.Verdict == Differs {
			return report, err
		}
	}
	return report, nil
}

// check is the check of function.create.
func check(ctx context.Context, runtime exec.Runtime, f Function) (warnings []string, _ error) {
	if f.Result != nil {
		return nil, nil
	}
	checked, err := runtime.Check(ctx, wire.Check{Name: f.Name, Code: f.Code, Files: wire.FilesOf(f.Files), Locked: f.Lock != ""})
	switch flaw := checked.Error; {
	case err != nil:
		return nil, fmt.Errorf("checking %s: %w", f.Name, err)
	case flaw != nil:
		return nil, fmt.Errorf("%s: %s", flaw.Place(f.Name), flaw.Message)
	case f.Lock != "":
		checked.Warnings = append(lock.Notes(f.Lock, checked.Missing), checked.Warnings...)
	case len(checked.Missing) > 0:
		warnings = append(warnings, fmt.Sprintf("%s: %s does not find %s: name its package in the dependency block of the code, or install it; %s", f.Name, checked.Python, strings.Join(checked.Missing, ", "), lock.OwnModules))
	}
	for _, warning := range checked.Warnings {
		warnings = append(warnings, f.Name+", "+warning)
	}
	return warnings, nil
}
