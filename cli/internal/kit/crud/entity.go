package crud

import (
	"context"
	"encoding/json/jsontext"
	"strings"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/kit/runwait"
	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/cli/internal/show/terminal"
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// Entity is a kind of record on the command line. R is the record.
type Entity[R any] struct {
	Name     string // in the API and on the command line
	Argument string // NAME_OR_ID, or ID
	Kind     api.Kind
	Form     *Form
	Columns  []render.Column[R]
	// KeyOf returns the key of an item, a run or a schedule. It is nil for other records.
	KeyOf func(R) string
	// ModuleOf returns the module of a function that is a task. It is nil for other records.
	ModuleOf func(R) string
	// WaitOf returns what an item or a run waits for, if it does. It is nil for other records.
	WaitOf func(R) *api.Wait
	// HeldOf returns why a due item or run does not start, if it is held. It is nil for other records.
	HeldOf func(R) *api.Held
	// RerunOf returns the latest rerun of an item or a run, if it has one. It is nil for other records.
	RerunOf func(R) *api.Rerun
	// InWords returns texts that get shows in place of the JSON of some fields. Optional.
	InWords func(R) map[string]string
	// CheckUpdate may refuse the request of update before it is sent. Optional.
	CheckUpdate func(context.Context, *cmdkit.Session, map[string]any) error
	// AfterChange prints more about a record that a command has changed. Optional.
	AfterChange func(context.Context, *cmdkit.Session, R)
	// AfterGet prints more below the record that get shows, except with -o json. Optional.
	AfterGet func(context.Context, *cmdkit.Session, R) error
	// AfterRow prints what the columns of a list do not say about a record. Optional.
	AfterRow func(*terminal.Terminal, R)
	// Hint says where to find the part of a record that get does not show; "" if get shows
	// everything. Each line is a note. Optional.
	Hint func(R) string
}

// Cells replace what columns show, by the heads of the columns.
type Cells[R any] map[string]func(R) string

// Of derives an entity from its description in node/api. Its record is R.
func Of[R any](entity eventlog.Entity, cells Cells[R]) Entity[R] {
	kind := api.KindOf(entity)
	n := Entity[R]{Name: string(entity), Argument: "NAME_OR_ID", Kind: kind, Form: newForm(kind)}
	if api.Prefix(n.Name) == "" {
		n.Argument = "ID"
	}

	for _, c := range kind.Columns {
		cell := cells[c.Head]
		if cell == nil {
			cell = cellOf[R](c.Fields)
		}
		n.Columns = append(n.Columns, render.Column[R]{Head: c.Head, Cell: cell})
	}
	return n
}

// noun is the word for the entity in help and in notes.
func (n Entity[R]) noun() string {
	switch n.Kind.Entity {
	case eventlog.EntityTrigger:
		return "schedule"
	case eventlog.EntityHook:
		return "webhook"
	default:
		return n.Name
	}
}

// Group is the command of a definition: its create, the subcommands that all definitions have, and others.
func (n Entity[R]) Group(create cmdkit.Command, others ...cmdkit.Command) cmdkit.Command {
	usual := []cmdkit.Command{create, n.Get(), n.List(ByName()), n.Count(ByName()), n.Update(), n.Delete()}
	return cmdkit.Group(n.Name, n.Kind.About, append(usual, others...)...)
}

// Command begins a command whose argument is one record. It still needs its Run.
func (n Entity[R]) Command(name, usage string, flags ...bind.Flag) cmdkit.Command {
	return cmdkit.Command{Name: name, Usage: usage, Argument: n.Argument, Example: n.Example(name), Flags: flags}
}

// Example returns the command lines that show a verb.
func (n Entity[R]) Example(verb string) string {
	var lines []string
	for _, line := range n.Kind.Examples {
		if strings.HasPrefix(line+" ", "belfry "+n.Name+" "+verb+" ") {
			lines = append(lines, line)
		}
	}
	return strings.Join(lines, "\n")
}

// Get is the command that shows one record.
func (n Entity[R]) Get() cmdkit.Command {
	var which Selector
	cmd := n.Command("get", "show one "+n.noun())
	cmd.Run = func(ctx context.Context, s *cmdkit.Session) error {
		in := api.GetOf(n.Name, s.Arg())
		if s.Arg() == "" {
			in = api.Get{Key: which.Key}
		}
		return cmdkit.AskAndPrint(ctx, s, n.Name, "get", in, func(raw jsontext.Value) error { return n.printRecord(ctx, s, raw) })
	}
	return n.orKey(cmd, &which)
}

func (n Entity[R]) printRecord(ctx context.Context, s *cmdkit.Session, raw jsontext.Value) error {
	record, unreadable := render.Decode[R](raw) // a later version may have other types: then it shows their JSON
	var inWords map[string]string
	if n.InWords != nil && unreadable == nil {
		inWords = n.InWords(record)
	}

	if err := s.Term.PrintRecordWith(raw, inWords); err != nil || n.Hint == nil {
		return err
	}

	for hint := range strings.Lines(n.Hint(record)) {
		s.Term.Note("%s", strings.TrimSuffix(hint, "\n"))
	}
	if unreadable != nil || n.AfterGet == nil {
		return unreadable
	}
	return n.AfterGet(ctx, s, record)
}

// printRow prints a changed record as a table with one row.
func (n Entity[R]) printRow(ctx context.Context, s *cmdkit.Session, raw jsontext.Value) error {
	return cmdkit.PrintResponse(s, raw, func(record R) error {
		rows := []R{record}
		if err := s.Term.Print(render.Table(n.ColumnsFor(s.Term, rows), rows, true)); err != nil {
			return err
		}

		if n.AfterChange != nil {
			n.AfterChange(ctx, s, record)
		}
		return nil
	})
}

// PrintOrAwait prints a new item or run, or waits for its end if the options say so.
func (n Entity[R]) PrintOrAwait(ctx context.Context, s *cmdkit.Session, raw jsontext.Value, wait runwait.Options) error {
	record, err := render.Decode[struct {
		ID      string `json:"id"`
		Warning string `json:"warning"`
	}](raw)
	if err != nil {
		return err
	}

	cmdkit.Warn(s, record.Warning)
	if wait.Timeout() == 0 {
		return n.printRow(ctx, s, raw)
	}
	return wait.Await(ctx, s, n.Name, record.ID)
}
