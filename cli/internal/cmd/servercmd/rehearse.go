//go:build !windows

package servercmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/kit/input"
	"github.com/belfryhq/belfry/cli/project"
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/python"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/scheduler/rehearsal"
)

type rehearseOptions struct {
	script    rehearsal.Script // without its functions
	functions []string         // NAME=FILE
	results   []rehearsal.Function
	runtime   runtimeOptions
}

// Rehearse is belfry function rehearse.
func Rehearse() cmdkit.Command {
	var opts rehearseOptions
	return cmdkit.Command{
		Name: "rehearse", Usage: "rehearse a function with steps on a simulated clock, without a node; its steps really run", Argument: "FILE",
		Example: `belfry function rehearse campaign.py --data '{"email": "ann@example.com"}' --signal replied@1d
belfry function rehearse approval.py --data @request.json --signal 'approved@2h={"note": "fine"}'
belfry function rehearse pipeline.py --function extract=extract.py --result 'load={"rows": 3}'`,
		Notes: `The command plays the function twice. The first play runs each step, and skips waits. The second play stops the
code after each step, and continues it in a new process. That play runs only the code outside of steps.
A function of a project has the settings of its files, except pool and sandbox. Flags override them.
The exit status is 1 if the plays differ, if the run fails, or if it would wait forever.`,
		Flags: slices.Concat(opts.scriptFlags(),
			opts.runtime.variables.Flags(), opts.runtime.pythonFlags(), opts.runtime.paths.flags(), opts.runtime.packages.flags()),
		Run: opts.run,
	}
}

func (o *rehearseOptions) scriptFlags() bind.Flags {
	script := &o.script
	readNames := func(v bind.Value) (*[]string, error) { return new(v.Names()), nil }

	return bind.Flags{
		bind.RunData(&script.Data),
		bind.Into(&script.Signals, bind.StringsFlag("signal", "send a signal that long after the start: `NAME@DURATION`, or NAME@DURATION=JSON; repeat it for more"), readSignals),
		bind.Strings(&o.functions, "function", "a function that the code calls: `NAME=FILE`; repeat it for more"),
		bind.Into(&o.results, bind.StringsFlag("result", "the result of each call of a function or an automation, instead of running it: `NAME=JSON`; repeat it for more"), readResults),
		bind.String(&script.Key, "key", "the `KEY` of the run"),
		bind.Parsed(&script.Start, "at", "the `TIME` at which the simulated clock starts (default: now)", readStart),
		bind.Parsed(&script.Settings.Retry, "retry", "the retry policy of all functions, as in function create: a `NUMBER` of attempts, or JSON", bind.Value.Retry),
		bind.OptionalString(&script.Settings.Timeout, "timeout", "the timeout of all functions, as in function create: a `DURATION` of real time (default: 5m)"),
		bind.Into(&script.WaitsMax, bind.IntFlag("max-waits", "give up on a run after `N` waits"), readWaitsMax).
			DefaultText(fmt.Sprint(rehearsal.DefaultWaitsMax)),
		bind.Into(&script.Settings.Env, bind.StringsFlag("env", "`NAME` of a variable that the code gets; repeat it for more"), readNames).
			DefaultText("those that a project names, else all in the files"),
	}
}

func (o *rehearseOptions) run(ctx context.Context, s *cmdkit.Session) error {
	script, err := o.readScript(s)
	if err != nil {
		return err
	}

	log := slog.New(slog.NewTextHandler(s.Term.Errs, &slog.HandlerOptions{Level: slog.LevelWarn}))
	cfg, err := o.runtime.config(log)
	if err != nil {
		return err
	}
	cfg.Logger = log

	// A function of a project gets only the variables that it names. Other files cannot name any, so they get all.
	all := api.Fields{"env": api.JSON(slices.AppendSeq(slices.Collect(maps.Keys(cfg.Env)), maps.Keys(cfg.Secrets)))}
	for _, f := range functionsOf(&script) {
		if f.Settings == nil {
			f.Settings = all
		}
	}

	runtime, err := python.New(cfg)
	if err != nil {
		return err
	}
	defer func() { _ = runtime.Close() }() // at worst, a temporary directory stays
	if err := installFor(ctx, s.Term, runtime, &script); err != nil {
		return err
	}

	report, err := rehearsal.Play(ctx, rehearsal.Runtimes{First: runtime, Second: runtime}, script)
	if errors.Is(err, context.Canceled) {
		err = errors.New("interrupted")
	}
	if err != nil && len(report.Timeline) == 0 {
		return err
	}

	err = cmp.Or(printReport(s, report), err, problemOf(report))
	if err == nil {
		notePassed(s.Term, report)
	}
	return err
}

// readScript completes the script with the functions in the files.
func (o *rehearseOptions) readScript(s *cmdkit.Session) (rehearsal.Script, error) {
	script := o.script
	script.User = s.Conn.Options.User

	called, err := readCalled(s.Files, o.functions)
	if err != nil {
		return script, err
	}
	script.Called = slices.Concat(called, o.results)

	script.Function, err = readFunction(s.Files, "", s.Arg())
	if slices.ContainsFunc(script.Called, func(f rehearsal.Function) bool { return f.Name == script.Function.Name }) {
		script.Function.Name += ".py" // calls of its name go to the other one
	}
	return script, err
}

func functionsOf(script *rehearsal.Script) []*rehearsal.Function {
	functions := []*rehearsal.Function{&script.Function}
	for n := range script.Called {
		functions = append(functions, &script.Called[n])
	}
	return functions
}

// readFunction reads a file, and what its project says of it. name defaults to that of the project, or of the file.
func readFunction(files input.Reader, name, path string) (rehearsal.Function, error) {
	code, err := files.Read(path, input.ValueFileMax, fmt.Sprintf("Belfry takes at most %v", api.CodeBytesMax))
	if err != nil {
		return rehearsal.Function{}, input.Usagef("%v", err)
	}

	var f project.Function
	if path != "-" {
		f, _, err = project.ReadFunction(path, input.Decode)
		if err != nil {
			return rehearsal.Function{}, input.Usagef("%v", err)
		}
	}

	// These two choose among the executors of a Belfry, and a rehearsal has only this machine.
	delete(f.Fields, "pool")
	delete(f.Fields, "sandbox")

	delete(f.Fields, "on_failure") // a rehearsal ends with its run

	name = cmp.Or(name, f.Name, strings.TrimSuffix(filepath.Base(path), ".py"))
	return rehearsal.Function{Name: name, Code: string(code), Files: f.Files, Lock: f.Lock, Prefer: f.VersionsOfUV(), Settings: f.Fields}, nil
}

func readCalled(files input.Reader, texts []string) (called []rehearsal.Function, _ error) {
	for _, text := range texts {
		name, path, _ := strings.Cut(text, "=")
		if name == "" || path == "" {
			return nil, input.Usagef("--function %s is not NAME=FILE: write it like mail=mail.py", text)
		}

		f, err := readFunction(files, name, path)
		if err != nil {
			return nil, err
		}
		called = append(called, f)
	}
	return called, nil
}

func readResults(v bind.Value) (called []rehearsal.Function, _ error) {
	for _, text := range v.Texts {
		name, value, _ := strings.Cut(text, "=")
		if name == "" || value == "" {
			return nil, input.Usagef(`--result %s is not NAME=JSON: write it like 'mail={"sent": true}'`, text)
		}

		result, err := input.ParseJSON("--result "+name, []byte(value), `write it like 'mail={"sent": true}', in single quotes`)
		if err != nil {
			return nil, err
		}
		called = append(called, rehearsal.Function{Name: name, Result: result})
	}
	return called, nil
}

// signalFlag matches NAME@DURATION=JSON. The name and the JSON may have @ and =, too.
var signalFlag = regexp.MustCompile(`(?s)^(.+?)@(\s*\+?[0-9.][^@=]*)(?:=(.*))?$`)

func readSignals(v bind.Value) (signals []rehearsal.Signal, _ error) {
	for _, text := range v.Texts {
		part := signalFlag.FindStringSubmatch(text)
		if part == nil {
			return nil, input.Usagef(`--signal %s is not NAME@DURATION: write it like replied@1d, or 'approved@2h={"note": "fine"}'`, text)
		}
		after, err := eventlog.ParseDuration(part[2])
		if err != nil {
			return nil, input.Usagef("--signal %s: %v", part[1], err)
		}

		signal := rehearsal.Signal{Name: part[1], After: after}
		if part[3] != "" {
			signal.Data, err = input.ParseJSON("--signal "+part[1], []byte(part[3]), `write it like 'approved@2h={"note": "fine"}', in single quotes`)
			if err != nil {
				return nil, err
			}
		}
		signals = append(signals, signal)
	}
	return signals, nil
}

func readStart(v bind.Value) (time.Time, error) {
	at, err := command.ParseTime(v.Name, v.Text)
	if err != nil {
		return time.Time{}, input.Usagef("--%s: %s", v.Name, api.AsError(err).Message)
	}
	return at.Std(), nil
}

func readWaitsMax(v bind.Value) (int, error) {
	if v.Int < 1 {
		return 0, input.Usagef("--%s %d is too small: give 1 or more", v.Name, v.Int)
	}
	return v.Int, nil
}
