package runcmd

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/kit/crud"
	"github.com/belfryhq/belfry/cli/internal/kit/input"
	"github.com/belfryhq/belfry/cli/internal/show/describe"
	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/node/api"
)

// runFamily is run family: the tree of run get alone, with its folded rows.
func runFamily() cmdkit.Command {
	var pages []string
	return cmdkit.Command{
		Name: "family", Usage: "show what has started a run, and what it has called or enqueued; also takes the id of an item, a task or a group",
		Argument: "ID", Example: "belfry run family run_01KAQ3V9M2Z8Y4T6R1W5X7C0DE",
		Flags: bind.Flags{bind.Strings(&pages, "page", "open a page of a folded row, as in `ROW=1`")},
		Run: func(ctx context.Context, s *cmdkit.Session) error {
			in := api.Lineage{ID: s.Arg(), Pages: map[string]int{}}
			for _, page := range pages {
				at := strings.LastIndex(page, "=")
				number, err := strconv.Atoi(page[at+1:])
				if at < 0 || err != nil {
					return input.Usagef("--page %q has no number: write ROW=1, as the folded row shows it", page)
				}
				in.Pages[page[:at]] = number
			}

			return cmdkit.AskAndPrint(ctx, s, "run", "family", in, func(view api.LineageView) error { return printFamily(s, in.ID, view) })
		},
	}
}

// getRun is run get. It also takes the id of a group, or of a task that was not sent. These have no record, so -o json fails
// for them as it always has. It also fails for a task that has not begun, since scripts wait for its run, but prints its family.
func getRun(n crud.Entity[api.Run]) cmdkit.Command {
	n.AfterGet = printRelatives

	cmd := n.Get()
	get := cmd.Run
	cmd.Run = func(ctx context.Context, s *cmdkit.Session) error {
		err := get(ctx, s)
		if s.JSON || s.Arg() == "" || !api.Is(err, api.NotFound) {
			return err
		}

		view, unknown := askFamily(ctx, s, s.Arg())
		asked := askedRow(view)
		if asked.Kind == "run" {
			return api.Errorf(api.NotFound, "", "%q is not the id of a run: see belfry run get %s", s.Arg(), asked.ID)
		}
		if unknown != nil || len(view.Rows) < 2 {
			return err
		}

		unprinted := printFamily(s, s.Arg(), view)
		if asked.Kind == "item" {
			return err
		}
		return unprinted
	}
	return cmd
}

// askedRow is empty if the id names none, as that of a chord's result may.
func askedRow(view api.LineageView) api.LineageRow {
	for _, row := range view.Rows {
		if row.Asked {
			return row
		}
	}
	return api.LineageRow{}
}

// printRelatives never fails run get: a narrowed token may be missing the operation.
func printRelatives(ctx context.Context, s *cmdkit.Session, run api.Run) error {
	view, err := askFamily(ctx, s, run.ID)
	if api.Is(err, api.Unavailable) || api.Is(err, api.Timeout) {
		s.Term.Note("its family could not be read in time: try belfry run family %s", run.ID)
	}

	if len(view.Rows) < 2 {
		cmdkit.NoteWarnings(s, view.Note)
		return nil
	}
	return cmp.Or(s.Term.Print("\n"), printFamily(s, run.ID, view))
}

func askFamily(ctx context.Context, s *cmdkit.Session, id string) (api.LineageView, error) {
	raw, err := s.Conn.Ask(ctx, "run", "family", api.Lineage{ID: id})
	if err != nil {
		return api.LineageView{}, err
	}
	return render.Decode[api.LineageView](raw)
}

func printFamily(s *cmdkit.Session, id string, view api.LineageView) error {
	err := s.Term.Print(describe.Lineage(view))

	if slices.ContainsFunc(view.Rows, func(row api.LineageRow) bool { return row.Pages > 0 && row.Page == 0 }) {
		s.Term.Note("to open a folded row, add its --page to: belfry run family %s", id)
	}
	cmdkit.NoteWarnings(s, view.Note)
	return err
}
