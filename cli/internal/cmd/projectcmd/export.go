package projectcmd

import (
	"context"
	"fmt"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/kit/input"
	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/cli/project"
)

// Export is belfry export.
func Export() cmdkit.Command {
	var options project.ExportOptions
	return cmdkit.Command{
		Name: "export", AllProjects: true, Usage: "write Belfry's records as a project, or write manual changes back into a project's files", Argument: "DIR",
		Notes: `If DIR has a belfry.toml, export writes the fields that were changed manually into their files. It leaves out pauses.
Otherwise it writes a new project with all functions, schedules, rules, limits, calendars and automations.`,
		Example: "belfry export shop\nbelfry export . --all",
		Flags: bind.Flags{
			bind.String(&options.Project, "project", "the `NAME` of a new project; records of other projects are left out (default: the name of DIR)"),
			bind.Bool(&options.All, "all", "also add the records that have no project yet"),
			bind.Bool(&options.Overwrite, "overwrite", "let manual changes overwrite changes in the files"),
		},
		Run: func(ctx context.Context, s *cmdkit.Session) error { return export(ctx, s, options) },
	}
}

func export(ctx context.Context, s *cmdkit.Session, options project.ExportOptions) error {
	belfry, err := s.Conn.Client(ctx)
	if err != nil {
		return err
	}

	options.User = belfry.User()
	done, err := project.Export(ctx, belfry, s.Arg(), input.Decode, options)
	switch {
	case err != nil:
		return reportFaults(s, err, "nothing was written")
	case s.JSON:
		return s.Term.PrintAsJSON(done)
	}

	var lines []string
	for _, file := range done.Files {
		lines = append(lines, "wrote "+render.Printable(file)+"\n")
	}
	for _, note := range done.Notes {
		s.Term.Note("%s", note)
	}
	return s.Term.Print(append(lines, fmt.Sprintf("project %s: %s written\n", done.Project, render.Count(len(done.Files), "file")))...)
}
