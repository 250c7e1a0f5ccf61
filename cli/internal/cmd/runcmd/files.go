package runcmd

import (
	"context"

	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/kit/crud"
	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
)

type filesOptions struct {
	which crud.Selector
}

func runFiles(argument string) cmdkit.Command {
	var opts filesOptions
	return opts.which.OrKey(cmdkit.Command{
		Name: "files", Usage: "list the files of one run", Argument: argument,
		Notes:   "The list also has the files of other runs to which its result or its steps refer.",
		Example: "belfry run files run_01KAQ3V9M2Z8Y4T6R1W5X7C0DE\nbelfry run files --key report/2026-12",
		Run:     opts.run,
	})
}

func (o *filesOptions) run(ctx context.Context, s *cmdkit.Session) error {
	listed, err := listFiles(ctx, s, o.which)
	switch {
	case err != nil:
		return err
	case s.JSON:
		return s.Term.PrintAsJSON(listed)
	case len(listed.Files) == 0:
		s.Term.Note("the run has no files")
		return nil
	}

	rows := [][]string{{"NAME", "SIZE", "KEPT UNTIL", "ID"}}
	for _, file := range listed.Files {
		kept := render.Time(file.Expires)
		if file.Gone {
			kept = "expired or deleted"
		}
		rows = append(rows, []string{render.Printable(file.Name), render.Bytes(file.Size), kept, render.Printable(file.ID)})
	}
	return s.Term.Print(render.Align(rows))
}

func listFiles(ctx context.Context, s *cmdkit.Session, which crud.Selector) (api.RunFiles, error) {
	id, err := runID(ctx, s, which)
	if err != nil {
		return api.RunFiles{}, err
	}

	listed, err := client.Call[api.RunFiles](ctx, s.Conn, "run.files", api.Get{ID: id})
	if listed.Truncated {
		s.Term.Note("the run refers to more files than one list has: get the others from the runs that attached them")
	}
	return listed, err
}
