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

	"github.com/urfave/cli/v2"

	"github.com/belfryhq/belfry/cli/internal/cmderr"
	"github.com/belfryhq/belfry/cli/internal/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/crud"
	"github.com/belfryhq/belfry/cli/internal/textfile"
	"github.com/belfryhq/belfry/cli/project"
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/python"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/rehearsal"
)

// Rehearse is belfry function rehearse.
func Rehearse() cmdkit.Command {
	return cmdkit.Command{
		Name: "rehearse", Usage: "play a function with steps in fake time, without a node; its steps really run", Argument: "FILE",
		Example: `belfry function rehearse campaign.py --data '{"email": "ann@example.com"}' --signal replied@1d
belfry function rehearse approval.py --data @request.json --signal 'approved@2h={"note": "fine"}'
belfry function rehearse pipeline.py --function extract=extract.py --result 'load={"rows": 3}'`,
		Notes: `It plays the function twice. The first play runs each step, and jumps over waits. The second play stops the
code after each step, and lets it go on in a new process. It runs only the code outside of steps.
A function of a project has the settings of its files, except pool and sandbox. Flags go before them.
The status is 1 if the plays differ, if the run fails, or if it would wait for ever.`,
		Unbound: append([]cli.Flag{
			cmdkit.CallData(),
			&cli.StringSliceFlag{Name: "signal", Usage: "send a signal that long after the start: `NAME@DURATION`, or NAME@DURATION=JSON; repeat it for more"},
			&cli.StringSliceFlag{Name: "function", Usage: "a function that the code calls: `NAME=FILE`; repeat it for more"},
			&cli.StringSliceFlag{Name: "result", Usage: "what each call of a function or an automation gives, in place of running it: `NAME=JSON`; repeat it for more"},
			cmdkit.TextFlag("key", "the `KEY` of the run"),
			cmdkit.TextFlag("at", "the `TIME` at which the fake time starts (default: now)"),
			cmdkit.TextFlag("retry", "as of function create, for all functions: a `NUMBER` of attempts, or JSON"),
			cmdkit.TextFlag("timeout", "as of function create, for all functions: a `DURATION` of real time (default: 5m)"),
			cmdkit.IntFlag("max-waits", "give up on a run after `N` waits", fmt.Sprint(rehearsal.DefaultWaitsMax)),
			&cli.StringSliceFlag{Name: "env", Usage: "`NAME` of a variable that the code gets; repeat it for more", DefaultText: "those that a project names, else all in the files"},
			envFile(), secretsFile(), pythonProgram(), sandboxLevel(),
		}, append(sandboxPathFlags(), packageFlags()...)...),
		Run: rehearse,
	}
}

func rehearse(ctx context.Context, s *cmdkit.Session) error {
	script, err := readScript(s)
	if err != nil {
		return err
	}
	cfg, err := rehearsalPython(s)
	if err != nil {
		return err
	}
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
	if err = cmp.Or(printReport(s, report), err, problemOf(report)); err == nil {
		notePassed(s.Term, report)
	}
	return err
}

// rehearsalPython reads the flags that belfry exec has, too.
func rehearsalPython(s *cmdkit.Session) (cfg python.Config, err error) {
	flags := s.Line.Flags
	cfg = python.Config{Python: flags.String("python"), Sandbox: python.Level(flags.String("sandbox"))}
	cfg.Logger = slog.New(slog.NewTextHandler(s.Term.Errs, &slog.HandlerOptions{Level: slog.LevelWarn}))
	if cfg.Env, cfg.Secrets, err = functionEnv(flags, cfg.Logger); err != nil {
		return cfg, err
	}
	if cfg.Packages, err = packageConfig(flags); err != nil {
		return cfg, err
	}
	cfg.Read, cfg.Write, err = sandboxPaths(flags, flags.String("env-file"), flags.String("secrets-file"), flags.String(packagePasswordFlag))
	return cfg, err
}

func readScript(s *cmdkit.Session) (script rehearsal.Script, err error) {
	flags, path := s.Line.Flags, s.Arg()
	script = rehearsal.Script{Key: s.Line.Key(), User: flags.String("user"), WaitsMax: flags.Int("max-waits")}
	script.Settings.Timeout = cmdkit.Given(s.Line, "timeout", flags.String)
	if flags.IsSet("max-waits") && script.WaitsMax < 1 {
		return script, cmderr.Usagef("--max-waits %d is too small: give 1 or more", script.WaitsMax)
	}
	if flags.IsSet("at") {
		at, err := command.ParseTime("at", flags.String("at"))
		if err != nil {
			return script, cmderr.Usagef("--at: %s", api.AsError(err).Message)
		}
		script.Start = at.Std()
	}
	if flags.IsSet("retry") {
		retry, err := crud.ReadRetry(s, "retry")
		if err != nil {
			return script, err
		}
		script.Settings.Retry = new(retry.(api.RetryInput))
	}
	if flags.IsSet("env") {
		script.Settings.Env = new(cmdkit.EnvNames(flags.StringSlice("env")))
	}
	if script.Data, err = s.Line.Data("data"); err != nil {
		return script, err
	}
	if script.Signals, err = readSignals(s.Line); err != nil {
		return script, err
	}
	if script.Called, err = readCalled(s.Line); err != nil {
		return script, err
	}
	script.Function, err = readFunction(s.Line, "", path)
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
func readFunction(line *cmdkit.CommandLine, name, path string) (rehearsal.Function, error) {
	code, err := line.Files.Read(path, textfile.ValueFileMax, fmt.Sprintf("Belfry takes at most %v", api.CodeBytesMax))
	if err != nil {
		return rehearsal.Function{}, cmderr.Usagef("%v", err)
	}
	var f project.Function
	if path != "-" {
		if f, _, err = project.ReadFunction(path, textfile.ToUTF8); err != nil {
			return rehearsal.Function{}, cmderr.Usagef("%v", err)
		}
	}
	// These two choose among the executors of a Belfry, and a rehearsal has only this machine.
	delete(f.Fields, "pool")
	delete(f.Fields, "sandbox")
	name = cmp.Or(name, f.Name, strings.TrimSuffix(filepath.Base(path), ".py"))
	return rehearsal.Function{Name: name, Code: string(code), Files: f.Files, Lock: f.Lock, Prefer: f.VersionsOfUV(), Settings: f.Fields}, nil
}

func readCalled(line *cmdkit.CommandLine) (called []rehearsal.Function, _ error) {
	for _, text := range line.Flags.StringSlice("function") {
		name, path, _ := strings.Cut(text, "=")
		if name == "" || path == "" {
			return nil, cmderr.Usagef("--function %s is not NAME=FILE: write it like mail=mail.py", text)
		}
		f, err := readFunction(line, name, path)
		if err != nil {
			return nil, err
		}
		called = append(called, f)
	}
	for _, text := range line.Flags.StringSlice("result") {
		name, value, _ := strings.Cut(text, "=")
		if name == "" || value == "" {
			return nil, cmderr.Usagef(`--result %s is not NAME=JSON: write it like 'mail={"sent": true}'`, text)
		}
		result, err := textfile.ParseJSON("--result "+name, []byte(value), `write it like 'mail={"sent": true}', in single quotes`)
		if err != nil {
			return nil, err
		}
		called = append(called, rehearsal.Function{Name: name, Result: result})
	}
	return called, nil
}

// signalFlag matches NAME@DURATION=JSON. The name and the JSON may have @ and =, too.
var signalFlag = regexp.MustCompile(`(?s)^(.+?)@([0-9.][0-9.a-zµ]*)(?:=(.*))?$`)

func readSignals(line *cmdkit.CommandLine) (signals []rehearsal.Signal, _ error) {
	for _, text := range line.Flags.StringSlice("signal") {
		part := signalFlag.FindStringSubmatch(text)
		if part == nil {
			return nil, cmderr.Usagef(`--signal %s is not NAME@DURATION: write it like replied@1d, or 'approved@2h={"note": "fine"}'`, text)
		}
		after, err := eventlog.ParseDuration(part[2])
		if err != nil {
			return nil, cmderr.Usagef("--signal %s: %v", part[1], err)
		}
		signal := rehearsal.Signal{Name: part[1], After: after}
		if part[3] != "" {
			if signal.Data, err = textfile.ParseJSON("--signal "+part[1], []byte(part[3]), `write it like 'approved@2h={"note": "fine"}', in single quotes`); err != nil {
				return nil, err
			}
		}
		signals = append(signals, signal)
	}
	return signals, nil
}
