package projectcmd

import (
	"cmp"
	"context"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/aymanbagabas/go-udiff"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/kit/envfile"
	"github.com/belfryhq/belfry/cli/internal/kit/input"
	"github.com/belfryhq/belfry/cli/internal/show/describe"
	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/cli/internal/show/terminal"
	"github.com/belfryhq/belfry/cli/project"
	"github.com/belfryhq/belfry/cli/project/application"
	"github.com/belfryhq/belfry/exec/sys/ansi"
	"github.com/belfryhq/belfry/node/api"
)

// faultsShownMax keeps one mistake that many files share from filling the screen.
const faultsShownMax = 50

// Apply is belfry apply.
func Apply() cmdkit.Command {
	var options project.Options
	var module, name string
	var importer appImporter
	return cmdkit.Command{
		Name: "apply", AllProjects: true, Usage: "deploy a project: create and update records to match its files", Argument: "[DIR]",
		Notes: `DIR contains belfry.toml, with project = "NAME" and tables such as [[trigger]]. A .py file with [tool.belfry] is a function.
In belfry.toml, [defaults] has settings for all functions, source_root names the folder of your packages, and exclude leaves files out.
With app = "MODULE" or --app, apply imports an application, and stores its tasks with their rate limits and schedules.
With --app, belfry.toml may be missing, and DIR defaults to the current directory.
Apply checks everything first, and stores nothing if a file has an error.
It stores the functions, and then all other changes in one commit. If it is interrupted, run it again.
To roll back, apply the old files with --prune. A record that unfinished work needs stays until a later apply.
Manual changes stay. If the file has changed the same field, apply refuses. A pause always stays.`,
		Example: "belfry apply . --dry-run\nbelfry apply .\nbelfry apply . --prune\nbelfry apply --app shop.celery --python .venv/bin/python",
		Flags: bind.Flags{
			bind.Bool(&options.DryRun, "dry-run", "only check, and show the differences and their effects on live work"),
			bind.Bool(&options.Prune, "prune", "delete the project's records that are no longer in the files"),
			bind.Bool(&options.Overwrite, "overwrite", "let the files overwrite manual changes, except pauses"),
			bind.Bool(&options.ReleasePaused, "release-paused", "allow changes that take a function out of a paused limit, or replace a paused record by an active one"),
			bind.Bool(&options.BreakWaiting, "break-waiting", "allow changes by which a waiting run may fail or be lost"),
			bind.Bool(&options.AllowSplit, "allow-split", "in a deploy that is too large for one commit, also separate rules and schedules that affect each other"),
			bind.String(&module, "app", "the `MODULE` of an application, such as shop.tasks or shop.celery").NotEmpty().DefaultText("app in belfry.toml"),
			bind.String(&name, "project", "the `NAME` of the project; each application needs its own").NotEmpty().DefaultText("project in belfry.toml, or the package of --app"),
			bind.String(&importer.python, "python", "`PROGRAM` that imports the application").Default(application.DefaultPython()),
			envfile.Bind(&importer.variables.Env, "env-file", "`FILE` with variables for the import of the application, KEY=value"),
			envfile.Bind(&importer.variables.Secrets, "secrets-file", "`FILE` with more variables, whose values are masked in its errors; without it, those of --env-file are masked"),
		},
		Run: func(ctx context.Context, s *cmdkit.Session) error {
			return apply(ctx, s, module, name, importer, options)
		},
	}
}

func apply(ctx context.Context, s *cmdkit.Session, module, name string, importer appImporter, options project.Options) error {
	if s.Arg() == "" && module == "" {
		return input.Usagef("DIR is missing: name the project's directory, as in belfry apply ., or give --app")
	}

	p, err := project.OpenWithApp(cmp.Or(s.Arg(), "."), module, input.Decode)
	if err == nil && name != "" {
		err = p.SetName(name)
	}
	var mask masker
	if err == nil {
		mask, err = importer.run(ctx, s.Term, p)
	}
	if err != nil {
		return reportFaults(s, err, "nothing was stored")
	}
	for _, warning := range p.Warnings() {
		s.Term.Note("warning: %s", render.Printable(mask(warning)))
	}

	belfry, err := s.Conn.Client(ctx)
	if err != nil {
		return err
	}

	options.Progress = func(doing string, done, all int) { s.Term.Progress("%s %d of %d", doing, done, all) }
	result, err := p.Apply(ctx, belfry, options)
	s.Term.EndProgress()
	for _, warning := range result.Warnings {
		s.Term.Note("warning: %s", render.Printable(warning))
	}

	if err == nil && !options.DryRun {
		noteUnserved(ctx, s.Term, belfry, p.App(), result)
	}

	switch {
	case err == nil && s.JSON:
		return s.Term.PrintAsJSON(result)
	case err == nil:
		return printChanges(s.Term, result, options.DryRun, summary(result, options.DryRun))
	case !slices.ContainsFunc(result.Changes, func(c *project.Change) bool { return c.Action != project.Keep }):
		return reportFaults(s, err, "nothing was stored")
	case !s.JSON:
		_ = printChanges(s.Term, result, false, "") // the error that follows matters more
	}

	const unfinished = "only a part was stored; run apply again to finish it"
	if _, faulty := errors.AsType[project.Faults](err); !faulty {
		s.Term.Note(unfinished)
	}
	return reportFaults(s, err, unfinished)
}

// reportFaults prints a line for each fault in the files of the project that the command line names. It passes other errors on.
func reportFaults(s *cmdkit.Session, err error, consequence string) error {
	faults, ok := errors.AsType[project.Faults](err)
	if !ok {
		return err
	}
	if s.JSON {
		_ = s.Term.PrintAsJSON(map[string]any{"faults": faults}) // they follow as text
	}
	for _, fault := range faults[:min(len(faults), faultsShownMax)] {
		s.Term.Note("%v", fault)
	}
	return fmt.Errorf("%s: %s", render.Count(len(faults), "fault"), consequence)
}

func summary(result project.Result, dryRun bool) string {
	counts := map[project.Action]int{project.Keep: result.Unchanged}
	for _, c := range result.Changes {
		counts[c.Action]++
	}
	var parts []string
	for _, action := range []project.Action{project.Create, project.Adopt, project.Update, project.Delete, project.Retain, project.Keep} {
		if counts[action] > 0 {
			parts = append(parts, fmt.Sprintf("%d %s", counts[action], strings.Replace(actionInWords(action, dryRun), "kept", "unchanged", 1)))
		}
	}
	if len(parts) == 0 {
		parts = []string{"no records; a .py file needs [tool.belfry] to be a function"}
	}
	if result.Commits > 1 {
		parts = append(parts, fmt.Sprintf("in %d commits", result.Commits))
	}
	if dryRun {
		return "project " + result.Project + ", dry run: " + strings.Join(parts, ", ") + "\n"
	}
	return "project " + result.Project + ": " + strings.Join(parts, ", ") + "\n"
}

func actionInWords(action project.Action, dryRun bool) string {
	switch {
	case action == project.Keep:
		return "kept"
	case dryRun:
		return "to " + string(action)
	}
	return strings.TrimSuffix(string(action), "e") + "ed"
}

// printChanges prints a line for each record, and for a dry run the differences.
func printChanges(t *terminal.Terminal, result project.Result, dryRun bool, last string) error {
	var b strings.Builder
	detail := func(text string) {
		for line := range strings.Lines(text) {
			b.WriteString(strings.TrimRight("    "+ansi.Plain(strings.TrimRight(line, "\r\n")), " ") + "\n")
		}
	}
	for _, c := range result.Changes {
		fmt.Fprintf(&b, "%s %s %q (%s)", actionInWords(c.Action, dryRun), c.Kind, c.Name, render.Printable(c.File))
		var names []string
		for _, d := range c.Fields {
			names = append(names, d.Name)
		}
		if !dryRun && c.Action != project.Create && len(names) > 0 {
			b.WriteString(": " + strings.Join(names, ", "))
		}
		b.WriteString("\n")
		for _, d := range c.Fields {
			if changes := describe.TaskFieldChanges(d.Name, d.From, d.To); changes != "" {
				detail("task: " + changes)
			} else if dryRun {
				detail(showDifference(d, c.Action == project.Create))
			}
		}
		if len(c.Kept) > 0 {
			detail("changed by hand, and kept: " + strings.Join(c.Kept, ", ") + "; belfry export brings that into the file")
		}
		if c.PauseReason != "" {
			detail(fmt.Sprintf("paused with the reason %q, and stays paused", c.PauseReason))
		} else if c.Paused {
			detail("paused by hand, and stays paused")
		}
		if c.Stays != "" {
			detail("cannot be pruned yet, and stays until a later apply: " + c.Stays)
		}
		for _, line := range c.Impacts {
			detail("effect: " + line)
		}
		for line := range strings.Lines(c.Note) {
			detail("note: " + line)
		}
	}
	return t.Print(b.String(), last)
}

// showDifference shows how a field changes. The texts of a new function are only counted: git shows them.
func showDifference(d project.Difference, created bool) string {
	from, to := textsOf(d.Name, d.From), textsOf(d.Name, d.To)
	switch {
	case created && d.Name == "files":
		return "files: " + strings.Join(slices.Sorted(maps.Keys(to)), ", ")
	case created && len(to) > 0:
		return fmt.Sprintf("%s: %s", d.Name, render.Count(strings.Count(to[d.Name], "\n"), "line"))
	case created:
		return fmt.Sprintf("%s: %s", d.Name, d.To)
	case len(from)+len(to) == 0:
		return fmt.Sprintf("%s: %s -> %s", d.Name, orNone(d.From), orNone(d.To))
	}
	both := maps.Clone(from)
	maps.Copy(both, to)
	var b strings.Builder
	for _, name := range slices.Sorted(maps.Keys(both)) {
		b.WriteString(udiff.Unified(name+" in Belfry", name+" in the project", from[name], to[name]))
	}
	return b.String()
}

// textsOf returns the texts of a field that is compared line by line, by their names. It is empty for other fields.
func textsOf(field string, value jsontext.Value) map[string]string {
	texts := map[string]string{}
	switch {
	case value == nil:
	case field == "files":
		_ = json.Unmarshal(value, &texts) // Belfry has written it
	case field == "code" || field == "lock":
		_ = json.Unmarshal(api.JSON(api.Fields{field: value}), &texts)
	}
	return texts
}

func orNone(value jsontext.Value) string {
	if value == nil {
		return "none"
	}
	return string(value)
}
